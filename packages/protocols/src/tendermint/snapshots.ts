import { type Digest, decode, encode } from '@quorate/protocol-api'
import { Snapshot, SnapshotContent } from './tendermint.messages.ts'
import type { Tendermint } from './tendermint.ts'

// All validators take snapshots at the same heights. The next block carries the snapshot's hash, so the
// certificate of that block proves the snapshot too.

const noBytes = new Uint8Array(0)

/** Takes a snapshot if one is due. It replaces nothing before a decision proves it. */
export function takeCheckpoint(validator: Tendermint): void {
  const { executed, index, sessions, host } = validator
  validator.stateHash = noBytes
  if (executed % validator.parameters.snapshotBlocks !== 0) return
  const machine = host.application.snapshot()
  validator.checkpoint = Snapshot({
    height: executed,
    lastBlock: lastBlockBefore(validator, executed),
    index,
    content: encode(SnapshotContent, { sessions, machine }),
  })
  validator.stateHash = hashOf(validator, validator.checkpoint)
}

function lastBlockBefore(validator: Tendermint, height: number): Uint8Array {
  if (height === validator.height) return validator.lastBlock
  return validator.commitAt(height).block.previous
}

/** Once the block that carries its hash is decided, a snapshot is provable and replaces the earlier blocks. */
export function proveCheckpoint(validator: Tendermint): void {
  const { checkpoint, executed, parameters } = validator
  if (checkpoint === undefined || executed !== checkpoint.height + 1) return
  validator.checkpoint = undefined
  const kept = checkpoint.height - parameters.trailingBlocks
  const discarded = Math.max(validator.discarded, kept)
  validator.record({ kind: 'snapshot', snapshot: checkpoint, discarded })
}

export function hashOf({ host }: Tendermint, snapshot: Snapshot): Digest {
  return host.hash(encode(Snapshot, snapshot))
}

/** Restores the state machine and the sessions from the latest snapshot, if there is one. */
export function restoreSnapshot(validator: Tendermint): void {
  const { snapshot } = validator
  if (snapshot === undefined) return
  const { sessions, machine } = decode(SnapshotContent, snapshot.content)
  validator.host.application.restore(machine)
  validator.sessions = sessions
  validator.index = snapshot.index
  validator.executed = snapshot.height
  validator.stateHash = hashOf(validator, snapshot)
  validator.checkpoint = undefined
}
