/**
 * State machines for log protocols to replicate, and client sessions for exactly-once execution.
 * @module quorate/machines
 */

export {
  decodeCommand,
  decodeResult,
  encodeCommand,
  encodeResult,
  type KeyValueCommand,
  type KeyValueResult,
} from './key-value-command.ts'
export { KeyValueFormatError } from './key-value-encoding.ts'
export { KeyValueStore } from './key-value-store.ts'
export { type Execution, runOnce, Session, Sessions, sequenceAfter } from './session.ts'
