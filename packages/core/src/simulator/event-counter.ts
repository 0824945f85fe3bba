/**
 * Counts the events of all simulations in this thread, and wraps around. No run depends on it. A watchdog reads it to
 * tell one step that never ends from many slow steps.
 */
export const eventCounter = new Int32Array(1)
