import { didYouMean } from '@quorate/primitives/nearest-name'
import type { NodeId, Protocol } from '@quorate/protocol-api'
import type { NodeRoles } from '@quorate/protocol-api/contract/roles'
import { exceededRole } from '@quorate/protocol-api/system-model/node-faults'
import { rolesOfNodes } from '@quorate/protocol-api/system-model/role-assignment'
import { parseDuration, shareIn } from '@quorate/protocol-api/text/units'
import type { ByzantineStrategy } from '../../simulation/adversary.ts'
import { nodesNamed } from '../../simulation/faults/target-names.ts'

const defaultDelayMicros = 500_000
const defaultPeriodMicros = 500_000
const defaultProbability = 0.1

/** The syntax of the strategies that work with any protocol. */
const generalStrategies = ['silent', 'delayed:500ms', 'twins:500ms', 'corrupting:10%', 'lying:10%']

/**
 * Parses the Byzantine nodes of a scenario and their strategies.
 * @param specs such as `3=silent`, `2=delayed:500ms`, `0=twins`, `1=corrupting:10%`, `1=lying:10%`, or `0=` and
 * one of the protocol's attacks; `@5s` gives a start time
 * @throws RangeError with a one-line message that says how to fix the input
 */
export function parseByzantine(
  specs: readonly string[],
  nodes: number,
  protocol: Protocol,
): Map<NodeId, ByzantineStrategy> {
  const strategies = new Map<NodeId, ByzantineStrategy>()
  for (const spec of specs) {
    const [, name, text, since] = /^([^=]+)=([^@]+)(?:@(.+))?$/.exec(spec) ?? []
    const named = name && nodesIn(spec, name, rolesOfNodes(protocol, nodes))
    if (!named || text === undefined)
      throw new RangeError(
        `byzantine '${spec}': expected a value like 3=silent, 2=delayed:500ms or 0=twins@5s`,
      )
    if (named.some((node) => node >= nodes)) {
      const known = `the nodes are 0 to ${nodes - 1}`
      throw new RangeError(`byzantine '${spec}': there is no node ${name}: ${known}`)
    }
    const taken = named.find((node) => strategies.has(node))
    if (taken !== undefined)
      throw new RangeError(`byzantine '${spec}': node ${taken} already has a strategy: give it one`)
    const strategy = parseStrategy(spec, text, protocol)
    const sinceMicros = since === undefined ? 0 : durationOf(spec, since, 0)
    for (const node of named)
      strategies.set(node, sinceMicros === 0 ? strategy : { ...strategy, sinceMicros })
  }
  return strategies
}

function nodesIn(spec: string, name: string, roles: NodeRoles): readonly NodeId[] | undefined {
  if (/^\d+$/.test(name)) return [Number(name)]
  try {
    return roles && nodesNamed(name, roles)
  } catch (error) {
    throw new RangeError(`byzantine '${spec}': ${(error as Error).message}`)
  }
}

function parseStrategy(spec: string, text: string, protocol: Protocol): ByzantineStrategy {
  if (protocol.attacks.some(({ name }) => name === text)) return { kind: 'attack', name: text }
  const [name = '', setting, more] = text.split(':')
  if (more === undefined) {
    switch (name) {
      case 'silent':
        if (setting === undefined) return { kind: 'silent' }
        break
      case 'delayed':
        return { kind: 'delayed', delayMicros: atLeastOne(spec, setting, defaultDelayMicros) }
      case 'twins':
        return { kind: 'twins', periodMicros: atLeastOne(spec, setting, defaultPeriodMicros) }
      case 'corrupting':
      case 'lying':
        return { kind: name, probability: shareOf(spec, setting) }
    }
  }
  const known = [...generalStrategies, ...protocol.attacks.map((one) => one.name)]
  const names = known.map((strategy) => strategy.split(':')[0] as string)
  throw new RangeError(
    `byzantine '${spec}': ${protocol.title} does not know '${text}': it knows ${known.join(', ')}${didYouMean(name, names)}`,
  )
}

function atLeastOne(spec: string, text: string | undefined, fallback: number): number {
  return Math.max(1, durationOf(spec, text, fallback))
}

function durationOf(spec: string, text: string | undefined, fallback: number): number {
  if (text === undefined) return fallback
  try {
    return parseDuration(text)
  } catch (error) {
    if (error instanceof RangeError) throw new RangeError(`byzantine '${spec}': ${error.message}`)
    throw error
  }
}

function shareOf(spec: string, text: string | undefined): number {
  if (text === undefined) return defaultProbability
  const share = shareIn(text)
  if (share === undefined)
    throw new RangeError(
      `byzantine '${spec}': '${text}' is not a share: write a percentage from 0% to 100%, such as 10%`,
    )
  return share
}

/**
 * Rejects more Byzantine nodes than the protocol tolerates, unless the scenario allows them.
 * @throws RangeError with a one-line message that says how to fix the input
 */
export function checkFaults(
  byzantine: ReadonlyMap<NodeId, ByzantineStrategy>,
  nodes: number,
  protocol: Protocol,
  allowExcessFaults: boolean,
): void {
  // With work or stake, attackers do not count by number, and the report says if they have too much. A
  // crash-fault protocol has no bound to check: any Byzantine node is outside its assumptions.
  if (allowExcessFaults || protocol.family !== 'byzantine') return
  const ofRole = exceededRole(protocol, nodes, [...byzantine.keys()])
  if (ofRole)
    throw new RangeError(
      `byzantine: ${protocol.title} assumes that ${ofRole}: name other nodes, or allow it with --allow-excess-faults`,
    )
  const maxFaulty = protocol.resilience.maximumFaulty(nodes)
  if (byzantine.size <= maxFaulty) return
  const { title, resilience } = protocol
  const among = nodes === 1 ? '1 node' : `${nodes} nodes`
  throw new RangeError(
    `byzantine: ${byzantine.size} of ${among}, and ${title} (${resilience.bound}) tolerates ${maxFaulty}: name fewer, or allow it with --allow-excess-faults`,
  )
}
