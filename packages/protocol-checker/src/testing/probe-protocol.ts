import type { LivenessGoal, NodeId, Protocol } from '@quorate/protocol-api'
import type { Monitor } from '@quorate/protocol-api/contract/specification'
import { defineProtocol } from 'quorate'
import { declaredMembers } from './declared-members.ts'
import { everyCrash, groupsOf, mayCrash, mayStayDown } from './declared-model.ts'
import type { Observer } from './observer.ts'
import { ClockProbe, Probe, quietProbe, type Receipt } from './probe-node.ts'
import type { Declaration } from './random-declaration.ts'

/** Properties that a probe has in addition to the observer's monitors. */
export interface ProbeProperties {
  /** Whether the properties need only the few messages of a quiet probe. */
  readonly isQuiet?: boolean
  readonly monitors?: readonly Monitor[]
  readonly goals?: readonly LivenessGoal[]
}

/** A goal that always holds. It makes the engines demand progress, and so leave nodes down. */
export const trivialGoal: ProbeProperties = {
  goals: [{ property: 'progress is demanded', eventually: () => true }],
}

/** A violation that needs a crash or a message out of sequence, and then a message with at least this number. */
export function violationAfterFault(minSequence: number): ProbeProperties {
  const monitor: Monitor<{ hasFault: boolean; latest: Map<NodeId, number> }> = {
    property: 'nothing arrives after a fault',
    initial: { hasFault: false, latest: new Map() },
    crashed(state) {
      state.hasFault = true
    },
    output(state, { node, output }) {
      if (output.kind !== 'custom' || output.name !== 'received') return undefined
      const { sequence } = output.value as unknown as Receipt
      if (state.hasFault && sequence >= minSequence) return 'a message arrived after a fault'
      state.hasFault ||= sequence !== (state.latest.get(node) ?? 0) + 1
      state.latest.set(node, sequence)
      return undefined
    },
  }
  return { monitors: [monitor] }
}

/** A violation that needs no fault, and that only a simulation runs long enough to reach. */
export const lateViolation: ProbeProperties = {
  monitors: [
    {
      property: 'few messages arrive',
      output(_, { output }) {
        if (output.kind !== 'custom' || output.name !== 'received') return undefined
        return (output.value as unknown as Receipt).sequence > 20 ? 'many arrived' : undefined
      },
    },
  ],
}

/** A stall that needs a crash but no restart, so a shrinker is tempted to leave the node down. */
export const stallAfterCrash: ProbeProperties = {
  isQuiet: true,
  goals: [
    {
      property: 'no node has crashed',
      initial: { hasCrashed: false },
      crashed(state) {
        state.hasCrashed = true
      },
      eventually: ({ state }) => !state.hasCrashed,
    },
  ],
}

let definedProbes = 0

/** Defines a probe with this declaration, which reports its runs to the observer. */
export function defineProbe(
  declaration: Declaration,
  observer: Observer,
  { isQuiet = false, monitors = [], goals = [] }: ProbeProperties,
): Protocol {
  return defineProtocol({
    ...declaredMembers(declaration),
    name: `system-model-probe-${++definedProbes}`,
    shape: 'none',
    node: nodeClass(declaration, isQuiet),
    monitors: [...observer.monitors(), ...monitors],
    goals,
  }) as Protocol
}

function nodeClass(declaration: Declaration, isQuiet: boolean): typeof Probe {
  if (!isQuiet) return declaration.readsClock ? ClockProbe : Probe
  const senderAmong = (size: number) => senderGroup(declaration, size)?.members[0] ?? 0
  return quietProbe(senderAmong, declaration.synchrony === 'synchronous')
}

/** The group whose first node sends in a quiet probe: if possible, one whose nodes crash in every engine. */
export function senderGroup(declaration: Declaration, size: number) {
  const groups = groupsOf(declaration, size) ?? []
  return (
    groups.find(mayStayDown) ?? groups.find((group) => mayCrash(group, everyCrash)) ?? groups[0]
  )
}
