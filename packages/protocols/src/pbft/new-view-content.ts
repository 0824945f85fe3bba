import type { Digest } from '@quorate/protocol-api'
import {
  nullDigest,
  type PreparedCertificate,
  type StableCertificate,
  type ViewChange,
} from './pbft.messages.ts'

/** The initial contents of a new view, as computed from its view-change messages (§4.4). */
export interface NewViewContent {
  /** min-s: the latest stable checkpoint in V; 0 if there is none. */
  readonly low: number
  readonly stable: StableCertificate | undefined
  /** For each sequence number after min-s, up to max-s, the digest to propose again; nullDigest in gaps. */
  readonly digests: readonly Digest[]
}

/** A function of V alone, so that backups can compute what the primary should have proposed. */
export function newViewContent(viewChanges: readonly ViewChange[]): NewViewContent {
  let stable: StableCertificate | undefined
  for (const viewChange of viewChanges) {
    if (sequenceOf(viewChange.stable) > sequenceOf(stable)) stable = viewChange.stable
  }
  const low = sequenceOf(stable)
  const chosen: (PreparedCertificate | undefined)[] = []
  for (const { prepared } of viewChanges) {
    for (const certificate of prepared) {
      const { view, sequence } = certificate.prePrepare
      if (sequence <= low) continue
      const index = sequence - low - 1
      while (chosen.length <= index) chosen.push(undefined)
      const previous = chosen[index]
      // The latest view decides: after a batch is committed, later views prepare no other.
      if (previous === undefined || previous.prePrepare.view < view) chosen[index] = certificate
    }
  }
  const digests = chosen.map((certificate) => certificate?.prePrepare.digest ?? nullDigest)
  return { low, stable, digests }
}

function sequenceOf(stable: StableCertificate | undefined): number {
  return stable?.sequence ?? 0
}
