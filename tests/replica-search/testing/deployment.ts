import {
  closeSync,
  existsSync,
  fsyncSync,
  openSync,
  readFileSync,
  renameSync,
  writeFileSync,
} from 'node:fs'
import type { Release } from './ledger.ts'

/** What the operator wants one host to run. The host keeps it in a synced file, so it outlives a power loss. */
export interface Deployment {
  /** It grows with each change, so that a call which was delayed cannot undo a later one. */
  readonly serial: number
  readonly isRunning: boolean
  readonly release: Release
  readonly directory: string
  /** The number of restores that the data in `directory` has come through. Each begins another history. */
  readonly generation: number
  /** `standing` is the full list of members with `join: true`, which the manual says to keep. */
  readonly start: 'bootstrap' | 'standing'
  readonly snapshotEntries: number
  /** The failure that the operator's own mistake may cause on this host. Any other is a violation. */
  readonly expectedFailure: 'divergence' | 'refusal' | undefined
}

const path = 'deployment.json'

export function loadDeployment(): Deployment | undefined {
  if (!existsSync(path)) return undefined
  // After a kill, the rename may be only in the page cache.
  sync('.')
  return JSON.parse(readFileSync(path, 'utf8'))
}

export function saveDeployment(deployment: Deployment): void {
  writeFileSync(`${path}.new`, JSON.stringify(deployment))
  sync(`${path}.new`)
  renameSync(`${path}.new`, path)
  sync('.')
}

function sync(name: string): void {
  const descriptor = openSync(name, 'r')
  fsyncSync(descriptor)
  closeSync(descriptor)
}
