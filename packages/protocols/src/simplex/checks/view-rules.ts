import {
  type Checker,
  equalBytes,
  type Invariant,
  type Moment,
  type NodeId,
  type Violation,
} from '@quorate/protocol-api'
import type { Certificate, ReplicaRecord, Statement } from '../replica/messages.ts'
import type { Replica } from '../replica/replica.ts'

// The lemmas of both papers are about a single view. Each is written once, as a rule, and is then checked on
// the records of a simulated run and on the states of the model checker.

/** A property of the certificates that correct nodes hold. */
export interface CertificateRule {
  readonly property: string
  /**
   * Compares two certificates of one view, which may be the same one. It is called with both orders.
   * @returns what is wrong, as the rest of a sentence about the view
   */
  defect(one: Certificate, other: Certificate, nodes: number): string | undefined
}

/** A property of the statements that one correct node signs. */
export interface StatementRule {
  readonly property: string
  /** @returns what is wrong with signing both in one view, in this order, as the rest of a sentence about the node */
  defect(earlier: Statement, later: Statement): string | undefined
}

interface Held {
  readonly node: NodeId
  readonly certificate: Certificate
}

function conflictOf(rule: CertificateRule, added: Held, known: readonly Held[], nodes: number) {
  for (const other of known) {
    const defect =
      rule.defect(added.certificate, other.certificate, nodes) ??
      rule.defect(other.certificate, added.certificate, nodes)
    if (defect === undefined) continue
    const message = `view ${added.certificate.view} ${defect}`
    return { nodes: [...new Set([other.node, added.node])], message, other }
  }
  return undefined
}

/** Evidence is dropped after this many views, so that the memory of a long run stays bounded. */
export const keptViews = 4_096

/** The evidence of a view. It starts empty. */
export function evidenceOf<T>(byView: Map<number, T[]>, view: number): T[] {
  let evidence = byView.get(view)
  if (evidence === undefined) {
    evidence = []
    byView.set(view, evidence)
    byView.delete(view - keptViews)
  }
  return evidence
}

export class CertificateChecker implements Checker<Replica> {
  readonly property: string
  readonly kind = 'safety'
  violation: Violation | undefined
  private readonly rule: CertificateRule
  private readonly nodes: number
  /** The first certificate of each kind and block. */
  private readonly known = new Map<number, (Held & { readonly event: number })[]>()

  constructor(rule: CertificateRule, nodes: number) {
    this.property = rule.property
    this.rule = rule
    this.nodes = nodes
  }

  recorded(node: NodeId, given: unknown, { event }: Moment): void {
    const record = given as ReplicaRecord
    if (record.kind !== 'certificate' || this.violation) return
    const { certificate } = record
    const added = { node, certificate, event }
    const known = evidenceOf(this.known, certificate.view)
    const isRepeat = known.some(
      ({ certificate: { kind, block } }) =>
        kind === certificate.kind && equalBytes(block, certificate.block),
    )
    if (!isRepeat) known.push(added)
    const found = conflictOf(this.rule, added, isRepeat ? [added] : known, this.nodes)
    if (found === undefined) return
    const first = known.find((held) => held === found.other)?.event ?? event
    const { nodes, message } = found
    this.violation = {
      property: this.property,
      nodes,
      message,
      events: [...new Set([first, event])],
    }
  }
}

export function certificateInvariant(rule: CertificateRule): Invariant<Replica> {
  return {
    property: rule.property,
    broken(nodes) {
      const byView = new Map<number, Held[]>()
      for (const [node, { finalisation, certificates, host }] of nodes) {
        for (const certificate of [finalisation, ...[...certificates.values()].flat()]) {
          if (certificate.view === 0) continue
          const added = { node, certificate }
          const known = evidenceOf(byView, certificate.view)
          known.push(added)
          const found = conflictOf(rule, added, known, host.nodes.length)
          if (found) return { nodes: found.nodes, message: found.message }
        }
      }
      return undefined
    },
  }
}

/** It looks at the disk, because a statement that was lost in a crash was never sent. */
export class StatementChecker implements Checker<Replica> {
  readonly property: string
  readonly kind = 'safety'
  violation: Violation | undefined
  private readonly rule: StatementRule
  private readonly known = new Map<
    number,
    { node: NodeId; statement: Statement; event: number }[]
  >()

  constructor(rule: StatementRule) {
    this.property = rule.property
    this.rule = rule
  }

  written(node: NodeId, given: unknown, { event }: Moment): void {
    const record = given as ReplicaRecord
    if (record.kind !== 'signed' || this.violation) return
    const { statement } = record
    const known = evidenceOf(this.known, statement.view)
    for (const earlier of known) {
      const defect = earlier.node === node && this.rule.defect(earlier.statement, statement)
      if (!defect) continue
      const message = `node ${node} ${defect} in view ${statement.view}`
      const events = [...new Set([earlier.event, event])]
      this.violation = { property: this.property, message, nodes: [node], events }
    }
    known.push({ node, statement, event })
  }
}

export function statementInvariant(rule: StatementRule): Invariant<Replica> {
  return {
    property: rule.property,
    broken(nodes) {
      for (const [node, { signed }] of nodes) {
        for (const [view, statements] of signed) {
          const defect = statements
            .flatMap((later, i) => statements.slice(0, i).map((one) => rule.defect(one, later)))
            .find((found) => found !== undefined)
          if (defect) return { nodes: [node], message: `node ${node} ${defect} in view ${view}` }
        }
      }
      return undefined
    },
  }
}
