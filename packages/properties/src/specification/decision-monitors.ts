/** The standard safety properties of a decision. The simulator and the model checker run the same monitors. */

import { fromHex, toHex } from '@quorate/primitives/hex'
import {
  type AnyNode,
  type Checker,
  equalBytes,
  type NodeId,
  type Protocol,
} from '@quorate/protocol-api'
import { examined } from '@quorate/protocol-api/contract/verdict'
import { compared } from '../compared.ts'
import { meaningOf } from '../request-meaning.ts'
import { opaqueText } from '../value-text.ts'
import { MonitorChecker } from './monitor-checker.ts'
import type { StandardMonitor } from './running-monitor.ts'

interface Proposals {
  /** The proposed values, in hexadecimal. */
  readonly proposals: Set<string>
  /** Set once a command was not understood: any value may then have been proposed. */
  isOpen: boolean
}

/** Returns the value that a command proposes, or undefined if that is not known. */
type ProposalOf = (command: unknown) => Uint8Array | undefined

/** Finds the proposed values by inverting the protocol's `requests.propose`. */
export function proposalsBy(protocol: Protocol): ProposalOf {
  return (command) => {
    const { kind, body } = meaningOf(protocol, command)
    return kind === 'propose' ? body : undefined
  }
}

/** One of the monitors, for a simulation. */
export function decisionChecker<N extends AnyNode>(
  name: DecisionProperty,
  proposalOf: ProposalOf = () => undefined,
): Checker<N> {
  return new MonitorChecker(
    decisionMonitors(proposalOf)[name],
    {},
    { nodes: [], byzantine: new Set() },
  )
}

/** The monitors, by the names of their properties. */
export function decisionMonitors(proposalOf: ProposalOf, known?: readonly unknown[]) {
  const proposed = proposalsOf(proposalOf, known)
  return {
    validity: validity(proposed),
    agreement: agreement(proposed),
    integrity,
    'replies match the decision': repliesMatch(proposed),
  } as { readonly [name in DecisionProperty]: StandardMonitor }
}

type DecisionProperty = 'validity' | 'agreement' | 'integrity' | 'replies match the decision'

/**
 * The part of a monitor that knows the proposals.
 * @param known all commands of a world. The monitor then ignores requests, so that fewer states differ.
 */
function proposalsOf(proposalOf: ProposalOf, known: readonly unknown[] | undefined) {
  const initial: Proposals = { proposals: new Set(), isOpen: false }
  const requested = (state: Proposals, { command }: { readonly command: unknown }) => {
    const value = proposalOf(command)
    if (value) state.proposals.add(toHex(value))
    else state.isOpen = true
  }
  for (const command of known ?? []) requested(initial, { command })
  return { initial, ...(!known && { requested }) }
}

type Proposed = ReturnType<typeof proposalsOf>

const renamedKeys = <T>(byNode: ReadonlyMap<NodeId, T>, renaming: readonly NodeId[]) =>
  new Map([...byNode].map(([node, value]) => [renaming[node] as NodeId, value]))

/** Under crash faults, a decided value was proposed. */
function validity(proposed: Proposed): StandardMonitor<Proposals & { deciders: Set<NodeId> }> {
  return {
    ...proposed,
    property: 'validity',
    isStandard: true,
    initial: { ...proposed.initial, deciders: new Set() },
    output({ proposals, isOpen, deciders }, { node, output }) {
      if (output.kind !== 'decided' || isOpen) return undefined
      deciders.add(node)
      if (proposals.has(toHex(output.value))) return undefined
      return `node ${node} decided ${opaqueText(output.value)}, which nobody proposed`
    },
    examined: ({ deciders, isOpen }) =>
      examined(deciders.size, 'decision', isOpen ? 'known proposals' : undefined),
    rename: (state, renaming) => ({
      ...state,
      deciders: new Set([...state.deciders].map((node) => renaming[node] as NodeId)),
    }),
  }
}

/** No two decisions differ. Those of nodes that crashed later count too (uniform agreement). */
function agreement(
  proposed: Proposed,
): StandardMonitor<Proposals & { decided: Map<NodeId, Uint8Array> }> {
  return {
    ...proposed,
    property: 'agreement',
    isStandard: true,
    initial: { ...proposed.initial, decided: new Map() },
    output({ decided }, { node, output }) {
      if (output.kind !== 'decided') return undefined
      const { value } = output
      if (!decided.has(node)) decided.set(node, value)
      const other = [...decided].find(([, its]) => !equalBytes(its, value))
      if (!other) return undefined
      if (other[0] === node)
        return `node ${node} decided ${opaqueText(other[1])}, and then ${opaqueText(value)}`
      const message = `node ${other[0]} decided ${opaqueText(other[1])} and node ${node} decided ${opaqueText(value)}`
      return { message, nodes: [other[0], node] }
    },
    examined({ decided, proposals, isOpen }) {
      const { count, text } = compared(
        [...decided].map(() => 1),
        'decision',
      )
      const isUnanimous = proposals.size === 1 && !isOpen
      if (!isUnanimous) return { count, text }
      return { count, text: `${text}; all proposals were equal`, isWeak: true }
    },
    rename: (state, renaming) => ({ ...state, decided: renamedKeys(state.decided, renaming) }),
  }
}

/** A node decides once. After a crash it may repeat that decision, but not change it. */
const integrity: StandardMonitor<{
  decided: Map<NodeId, { readonly value: Uint8Array; mayRepeat: boolean }>
}> = {
  property: 'integrity',
  isStandard: true,
  initial: { decided: new Map() },
  crashed({ decided }, { node }) {
    const earlier = decided.get(node)
    if (earlier) earlier.mayRepeat = true
  },
  output({ decided }, { node, output }) {
    if (output.kind !== 'decided') return undefined
    const { value } = output
    const earlier = decided.get(node)
    if (earlier && !equalBytes(earlier.value, value))
      return `node ${node} decided ${opaqueText(earlier.value)}, and then ${opaqueText(value)}`
    if (earlier && !earlier.mayRepeat) return `node ${node} decided ${opaqueText(value)} twice`
    decided.set(node, { value, mayRepeat: false })
    return undefined
  },
  examined: ({ decided }) => examined(decided.size, 'decision'),
  rename: ({ decided }, renaming) => ({ decided: renamedKeys(decided, renaming) }),
}

/** A result that is a proposed value is the decided one. Any other result is taken as a mere acknowledgement. */
function repliesMatch(
  proposed: Proposed,
): StandardMonitor<Proposals & { decision?: Uint8Array; early: Set<string> }> {
  return {
    ...proposed,
    property: 'replies match the decision',
    isStandard: true,
    initial: { ...proposed.initial, early: new Set() },
    replied({ proposals, decision, early }, { node, client, result }) {
      if (!proposals.has(toHex(result))) return undefined
      if (!decision) early.add(toHex(result))
      else if (!equalBytes(decision, result))
        return `node ${node} tells client ${client} ${opaqueText(result)}, but ${opaqueText(decision)} was decided`
      return undefined
    },
    output(state, { node, output }) {
      if (output.kind !== 'decided' || state.decision) return undefined
      state.decision = output.value
      const told = [...state.early].map(fromHex).find((one) => !equalBytes(one, output.value))
      state.early.clear()
      return (
        told &&
        `node ${node} decided ${opaqueText(output.value)}, but a client was told ${opaqueText(told)}`
      )
    },
  }
}
