import { closeSync, existsSync, fsyncSync, openSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  decode,
  encode,
  type Infer,
  list,
  natural,
  nodeId,
  struct,
  text,
} from '@quorate/core/model'
import { tempSuffix } from '../storage/atomic-file.ts'
import { readChecksummed, withChecksum } from '../storage/checksummed-file.ts'
import { MemberTable } from './member-table.ts'

/** What all members agree on from the start. */
export const InitialCluster = struct({
  protocol: text,
  cluster: text,
  /** The digest of the backup that the cluster began with; empty if it began with nothing. */
  backup: text,
  nodes: natural,
  /** How many of the nodes began as voters, and how many of the next ones as learners. */
  voters: natural,
  learners: natural,
})
export type InitialCluster = Infer<typeof InitialCluster>

/** What a node knows of itself and its cluster. It keeps this in the file `member`, and shows it to its peers. */
export const MemberIdentity = struct({
  initialCluster: InitialCluster,
  self: nodeId,
  /** Each data directory draws an id when it is made. These are the ids that the node has heard of. */
  directories: list(struct({ node: nodeId, id: text })),
  table: MemberTable,
})
export type MemberIdentity = Infer<typeof MemberIdentity>

/** This node cannot be a member with this directory and these flags. The message says what to do. */
export class NotAMemberError extends Error {
  override readonly name = 'NotAMemberError'
}

export function memberPath(directory: string): string {
  return join(directory, 'member')
}

/** @throws LogDamageError */
export function readIdentity(directory: string): MemberIdentity | undefined {
  const path = memberPath(directory)
  return existsSync(path) ? decode(MemberIdentity, Buffer.concat(readChecksummed(path))) : undefined
}

/** Blocks until the card is durable, so that no message of a new peer is handled before. This is rare. */
export function writeIdentity(directory: string, identity: MemberIdentity): void {
  const path = memberPath(directory)
  writeFileSync(
    path + tempSuffix,
    Buffer.concat([...withChecksum([encode(MemberIdentity, identity)])]),
    {
      flush: true,
    },
  )
  renameSync(path + tempSuffix, path)
  const parent = openSync(directory, 'r')
  try {
    fsyncSync(parent)
  } finally {
    closeSync(parent)
  }
}
