import { bundled } from './command.ts'

/** `quorate/engines` as installed. Its threads start in a quarter of the time that those of the sources take. */
export const engines: typeof import('quorate/engines') = await import(bundled('engines.js').href)
