import { faultStateOf } from '@quorate/lab-recorder'
import { formatInteger } from '@quorate/primitives/quantity'
import { maxOf } from '@quorate/protocol-api'
import { type NodeRoles, nodeName } from '@quorate/protocol-api/contract/roles'
import { wrapped } from '@quorate/reports/output/text-layout'
import type { Experiment } from '@quorate/simulator/experiments'

/** Every node at one moment of a run, as data: what `quorate replay --to --json` prints. */
export interface MomentDocument {
  readonly schema: 'quorate.moment/1'
  readonly event: number
  readonly virtualSeconds: number
  /** A one-sentence description of the state; empty if the protocol gives none. */
  readonly now: string
  readonly nodes: readonly NodeMoment[]
}

/** A node at one moment. */
export interface NodeMoment {
  readonly node: number
  /** `down` if the node is down. */
  readonly role: string
  /** Its declared state; absent while it is down. */
  readonly state?: { readonly [name: string]: unknown }
}

export function momentOf({ world: simulator, plan }: Experiment): MomentDocument {
  const alive = simulator.alive()
  return {
    schema: 'quorate.moment/1',
    event: simulator.trace.length,
    virtualSeconds: simulator.nowMicros / 1_000_000,
    now: plan.protocol.narrate(alive, faultStateOf(simulator)),
    nodes: simulator.hosts.map(({ self }) => {
      const node = alive.get(self)
      if (!node) return { node: self, role: 'down' }
      const state = plan.node.state.view(node as never)
      return { node: self, role: plan.protocol.roleOf(node), state }
    }),
  }
}

/** At most this many characters of a value are shown, however wide the output is. */
const maxValueLength = 90

export function momentText(moment: MomentDocument, roles: NodeRoles, columns: number): string {
  const { event, virtualSeconds, now, nodes } = moment
  const sentence = `event ${event} at ${virtualSeconds} s${now === '' ? '' : `: ${now}`}`
  return `${[...wrapped(sentence, columns), ...nodeLines(nodes, roles, columns)].join('\n')}\n`
}

/** Each node, and each field of its state. */
export function nodeLines(
  nodes: readonly NodeMoment[],
  roles: NodeRoles,
  columns: number,
): string[] {
  const lines: string[] = []
  for (const { node, role, state = {} } of nodes) {
    lines.push(`  ${nodeName(roles, node)}${role === roles?.[node] ? '' : `, ${role}`}`)
    const width = maxOf(
      Object.keys(state).map((name) => name.length),
      0,
    )
    for (const [name, value] of Object.entries(state))
      lines.push(
        `    ${name.padEnd(width)}  ${shortly(value, Math.min(maxValueLength, columns - width - 6))}`,
      )
  }
  return lines
}

function shortly(value: unknown, longest: number): string {
  const text = JSON.stringify(value) ?? 'none'
  if (text.length <= longest) return text
  const length = ` … (${formatInteger(text.length)} characters)`
  return text.slice(0, Math.max(10, longest - length.length)) + length
}
