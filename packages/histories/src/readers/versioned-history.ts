import { HistoryError } from '@quorate/properties/history'
import {
  type VersionedCommand,
  type VersionedResult,
  versionedModel,
} from '@quorate/properties/linearizability/versioned-model'
import { type Datum, datumText } from './datum.ts'
import { actionNamed } from './function-names.ts'
import type { KeyedOperation } from './keyed-operations.ts'
import { timed } from './timed-operation.ts'

/** The gets and puts of a store with versions, and its model. */
export function versionedHistory(operations: readonly KeyedOperation[], initial: Datum) {
  const entries = operations.map(
    (operation) =>
      [
        timed(operation.recorded, commandOf(operation), resultOf(operation)),
        operation.recorded,
      ] as const,
  )
  return {
    history: entries.map(([operation]) => operation),
    model: versionedModel(initial === null ? undefined : datumText(initial)),
    recorded: new Map(entries.map(([{ command }, recorded]) => [command, recorded])),
    initial: datumText(initial),
  }
}

function commandOf({ key = '', value, recorded }: KeyedOperation): VersionedCommand {
  const { f, version, callLine } = recorded
  if (actionNamed(f) === 'read') return { kind: 'get', key }
  if (version !== undefined) return { kind: 'put', key, value: datumText(value), version }
  throw new HistoryError(
    `line ${callLine}: the ${f} has no "Version", but other operations have one`,
  )
}

function resultOf({ result, recorded }: KeyedOperation): VersionedResult {
  if (actionNamed(recorded.f) !== 'read') return { kind: recorded.rejection ?? 'written' }
  if (result === null) return { kind: 'noKey' }
  return { kind: 'found', value: datumText(result), version: recorded.version }
}
