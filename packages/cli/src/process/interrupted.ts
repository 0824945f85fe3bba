/** Ends a command that was interrupted before it had anything to report. The message says what it was doing. */
export class Interrupted extends Error {}
