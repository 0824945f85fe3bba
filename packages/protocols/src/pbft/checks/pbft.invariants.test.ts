import { describe, expect, test } from 'vitest'
import { CommittedCertificate, PrePrepare, PreparedCertificate } from '../pbft.messages.ts'
import { ScriptedReplicas } from '../testing/scripted-replicas.ts'
import { pbftCheckers, pbftInvariants } from './pbft.invariants.ts'

const signature = new Uint8Array(0)
const a = Uint8Array.of(1)
const b = Uint8Array.of(2)

const signedBy = (...replicas: number[]) => replicas.map((replica) => ({ replica, signature }))

/** A certificate signed by the first three of four replicas. */
const prepared = (view: number, sequence: number, digest: Uint8Array, signers = [0, 1, 2]) =>
  PreparedCertificate({
    prePrepare: PrePrepare({ view, sequence, digest, signature }),
    prepares: signedBy(...signers.filter((replica) => replica !== view)),
  })
const committed = (view: number, sequence: number, digest: Uint8Array, signers = [0, 1, 2]) =>
  CommittedCertificate({ view, sequence, digest, commits: signedBy(...signers) })

/** Returns the violations that the checkers and invariants report for these records at replicas 0 and 1. */
function broken(
  left: ReturnType<typeof prepared> | ReturnType<typeof committed>,
  right: ReturnType<typeof prepared> | ReturnType<typeof committed>,
): string[][] {
  const replicas = new ScriptedReplicas()
  const checkers = pbftCheckers({ nodes: [0, 1, 2, 3], parameters: {}, byzantine: new Set() })
  for (const [id, certificate] of [left, right].entries()) {
    const record =
      'prePrepare' in certificate
        ? ({ kind: 'prepared', certificate } as const)
        : ({ kind: 'committed', certificate, batch: undefined } as const)
    replicas.node(id).apply(record)
    for (const checker of checkers) checker.recorded?.(id, record, { event: id, timeMicros: 0 })
  }
  return [
    checkers.flatMap(({ property, violation }) => (violation === undefined ? [] : [property])),
    pbftInvariants.flatMap(({ property, broken }) =>
      broken(replicas.living) === undefined ? [] : [property],
    ),
  ]
}

describe('certificates', () => {
  test('of one view and sequence number must be for one batch', () => {
    const names = ['prepared certificates agree']
    expect(broken(prepared(1, 1, a), prepared(1, 1, b))).toEqual([names, names])
    expect(broken(prepared(1, 1, a), prepared(1, 1, a))).toEqual([[], []])
    expect(broken(prepared(1, 1, a), prepared(1, 2, b))).toEqual([[], []])
  })

  test('of different views may be for different batches while neither is committed', () => {
    expect(broken(prepared(1, 1, a), prepared(2, 1, b))).toEqual([[], []])
  })

  test('that prove a commit must be for one batch in all views', () => {
    const names = ['committed certificates agree']
    expect(broken(committed(1, 1, a), committed(2, 1, b))).toEqual([names, names])
    expect(broken(committed(1, 1, a), committed(2, 1, a))).toEqual([[], []])
  })

  test('of a later view must be for the committed batch, whichever was observed first', () => {
    const names = ['commits survive view changes']
    expect(broken(committed(1, 1, a), prepared(2, 1, b))).toEqual([names, names])
    expect(broken(prepared(2, 1, b), committed(1, 1, a))).toEqual([names, names])
    expect(broken(committed(1, 1, a), prepared(2, 1, a))).toEqual([[], []])
    expect(broken(committed(2, 1, a), prepared(1, 1, b))).toEqual([[], []])
  })

  test('need three different signers among four', () => {
    const names = ['certificates have a quorum']
    const enough = committed(1, 2, a)
    expect(broken(committed(1, 1, a, [0, 1]), enough)).toEqual([names, names])
    expect(broken(committed(1, 1, a, [0, 1, 1]), enough)).toEqual([names, names])
    expect(broken(prepared(1, 1, a, [0, 1]), enough)).toEqual([names, names])
    expect(broken(prepared(1, 1, a, [0, 2]), enough)).toEqual([[], []])
  })
})
