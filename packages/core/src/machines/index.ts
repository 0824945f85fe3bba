export { UtxoLedger } from '../bitcoin-rules/utxo-ledger.ts'
export {
  LedgerAnswer,
  LedgerCommand,
  LedgerQuestion,
  LedgerResult,
} from '../bitcoin-rules/utxo-ledger-command.ts'
export { splitInlineSnapshot } from './inline-snapshots.ts'
export {
  decodeCommand,
  decodeResult,
  encodeCommand,
  encodeResult,
  type KeyValueCommand,
  type KeyValueEntry,
  type KeyValueResult,
} from './key-value-command.ts'
export {
  KeyValueFormatError,
  maxKeyBytes,
  maxRangeBytes,
  maxRangeLimit,
  maxValueBytes,
} from './key-value-encoding.ts'
export { KeyValueStore } from './key-value-store.ts'
export { joinPieces, PieceReader, withoutPauses } from './pieces.ts'
export { type Execution, runOnce, Session, Sessions } from './session.ts'
export { SharedCommands } from './shared-commands.ts'
