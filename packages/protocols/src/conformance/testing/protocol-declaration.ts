import { decode, encode, parameterValues, type Type } from '@quorate/protocol-api'
import { planOf } from '@quorate/simulator/experiments/plan/plan-of'
import { propertiesKnown } from '@quorate/simulator/experiments/verdict/properties'
import type { ProtocolTest, ProtocolUnderTest } from './protocol-under-test.ts'
import { mustEqual, mustHold } from './trial.ts'

const commandName = /^[a-z][a-z0-9]*(-[a-z0-9]+)*$/

function mustBeLine(what: string, text: string): void {
  mustHold(/^\S([^\n]*\S)?$/.test(text), `${what} must be one line: ${JSON.stringify(text)}`)
}

function mustBeDistinct(what: string, names: readonly string[]): void {
  mustEqual(`${what} without duplicates`, [...new Set(names)], names)
}

function describesItself({ protocol }: ProtocolUnderTest): void {
  mustHold(
    commandName.test(protocol.name),
    `the name '${protocol.name}' must be lower-case words joined by hyphens`,
  )
  for (const [what, text] of Object.entries({
    title: protocol.title,
    summary: protocol.summary,
    faults: protocol.faults,
    'resilience.bound': protocol.resilience.bound,
    'paper.authors': protocol.paper.authors,
    'paper.title': protocol.paper.title,
  })) {
    mustBeLine(what, text)
  }
  mustHold(
    protocol.summary.endsWith('.'),
    `the summary must end with a full stop: ${protocol.summary}`,
  )
  const { year } = protocol.paper
  mustHold(
    Number.isInteger(year) && year > 1970 && year < 2100,
    `the paper's year is implausible: ${year}`,
  )
  const { largestJumpMicros, largestDriftPpm } = protocol.clocks
  mustHold(
    largestJumpMicros >= 0 && largestDriftPpm >= 0,
    'clocks: the tolerated jump and drift must not be negative',
  )
}

function declaresResilience({ protocol }: ProtocolUnderTest): void {
  const { resilience, defaultNodes } = protocol
  mustHold(
    Number.isInteger(defaultNodes) && defaultNodes > 0,
    `defaultNodes must be a positive integer, not ${defaultNodes}`,
  )
  let last = 0
  for (let nodes = 1; nodes <= 50; nodes += 1) {
    const faulty = resilience.maximumFaulty(nodes)
    const possible = Number.isInteger(faulty) && faulty >= last && faulty <= nodes
    mustHold(
      possible,
      `maximumFaulty(${nodes}) must be an integer from ${last} to ${nodes}, not ${faulty}`,
    )
    last = faulty
  }
  const tolerated = resilience.maximumFaulty(defaultNodes)
  mustHold(tolerated > 0, `with the default ${defaultNodes} nodes it tolerates no fault`)
}

function namesRoles({ protocol }: ProtocolUnderTest): void {
  const { roles, leader } = protocol
  mustHold(roles.length > 0, 'it declares no role')
  mustBeDistinct('roles', roles)
  for (const role of roles)
    mustHold(
      commandName.test(role),
      `the role '${role}' must be lower-case words joined by hyphens`,
    )
  mustHold(
    leader === undefined || roles.includes(leader),
    `the leader '${leader}' is not a declared role`,
  )
}

function declaresParameters({ protocol }: ProtocolUnderTest): void {
  const { parameters } = protocol.node.schema
  for (const [name, { what, unit, initial, minimum, maximum }] of Object.entries(parameters)) {
    mustBeLine(`the description of ${name}`, what)
    mustBeLine(`the unit of ${name}`, unit)
    const inOrder = minimum <= initial && initial <= maximum
    mustHold(
      inOrder,
      `the default of ${name} must be from ${minimum} to ${maximum}, not ${initial}`,
    )
  }
  mustEqual('the initial values', parameterValues(parameters), initialOf(parameters))
}

function initialOf(parameters: { readonly [name: string]: { readonly initial: number } }): {
  [name: string]: number
} {
  return Object.fromEntries(
    Object.entries(parameters).map(([name, { initial }]) => [name, initial]),
  )
}

function declaresSchema({ protocol }: ProtocolUnderTest): void {
  const { node } = protocol
  mustBeDistinct('timers', node.schema.timers)
  mustHold(node.schema.message.kinds.length > 0, 'it has no messages')
  // The base class checks the rest when the class is created.
  const isDurable = node.state.durable.names.length > 0
  const records = node.schema.record.kinds.length > 0
  mustHold(isDurable === records, 'it must have both durable fields and records, or neither')
}

function formsRequests({ protocol }: ProtocolUnderTest): void {
  const { requests, node } = protocol
  const body = Uint8Array.of(1, 2, 3)
  const commands = [
    requests.write?.(body, Uint8Array.of(4)),
    requests.read?.(body, false),
    requests.read?.(body, true),
    requests.configure?.([0, 1, 2], [3]),
    requests.transfer?.(1),
    requests.transfer?.(undefined),
    requests.pay?.(1, 1_000, 10),
    requests.propose?.(body),
  ].filter((command) => command !== undefined)
  const type = node.schema.command as Type<unknown>
  for (const command of commands) {
    const back = decode(type, encode(type, command))
    mustHold(
      type.equal(back, command),
      `a request does not survive a codec round trip: ${JSON.stringify(command)}`,
    )
  }
}

function checksFreshly(under: ProtocolUnderTest): void {
  const { protocol } = under
  const { nodes, parameters } = under.plan(1, 'reference')
  const context = {
    nodes: Array.from({ length: nodes }, (_, node) => node),
    parameters,
    byzantine: new Set<number>(),
  }
  const [first, second] = [protocol.checkers(context), protocol.checkers(context)]
  mustBeDistinct(
    'properties',
    first.map(({ property }) => property),
  )
  for (const checker of first) {
    mustHold(!second.includes(checker), `${checker.property}: two runs share a checker`)
    mustHold(checker.violation === undefined, `${checker.property} is violated before any run`)
  }
  mustBeDistinct(
    'invariants',
    protocol.invariants.map(({ property }) => property),
  )
  for (const { property, broken } of protocol.invariants) {
    mustHold(broken(new Map()) === undefined, `${property} is violated when no node is up`)
  }
  mustBeLine('the narration when no node is up', protocol.narrate(new Map()))
}

function plantsBugs(under: ProtocolUnderTest): void {
  const { protocol } = under
  const known = new Set([
    ...propertiesKnown(under.plan(1, 'reference')),
    ...protocol.invariants.map(({ property }) => property),
  ])
  mustBeDistinct(
    'planted bugs',
    protocol.mutants.map(({ name }) => name),
  )
  for (const { name, bug, breaks, node, parameters } of protocol.mutants) {
    mustHold(commandName.test(name), `the bug '${name}' must be lower-case words joined by hyphens`)
    mustBeLine(`the description of ${name}`, bug)
    mustHold(breaks.length > 0, `${name} names no property that it breaks`)
    for (const property of breaks) {
      mustHold(known.has(property), `${name} breaks ${property}, which is not a checked property`)
    }
    mustHold(node !== protocol.node, `${name} is the honest class`)
    mustHold(node.schema === protocol.node.schema, `${name} does not use the protocol's schema`)
    parameterValues(node.schema.parameters, parameters)
  }
}

function namesAttacks({ protocol }: ProtocolUnderTest): void {
  const { attacks, node } = protocol
  mustBeDistinct(
    'attacks',
    attacks.map(({ name }) => name),
  )
  for (const { name, what, node: attacker } of attacks) {
    mustHold(
      commandName.test(name),
      `the attack '${name}' must be lower-case words joined by hyphens`,
    )
    mustBeLine(`the description of ${name}`, what)
    mustHold(attacker !== node, `${name} is the honest class`)
    const same = attacker.schema.message === node.schema.message
    mustHold(same, `${name} has a different message type, which the other nodes cannot decode`)
  }
}

function declaresBrokenAssumptions({ protocol }: ProtocolUnderTest): void {
  const { brokenAssumptions } = protocol
  mustBeDistinct(
    'broken assumptions',
    brokenAssumptions.map(({ name }) => name),
  )
  for (const { name, what, scenario, seeds } of brokenAssumptions) {
    mustBeLine('the name of a broken assumption', name)
    mustBeLine(`the description of ${name}`, what)
    mustHold(seeds > 0, `${name}: seeds must be at least 1`)
    const { scenario: planned } = planOf({ ...scenario, protocol: protocol.name })
    mustHold(planned.expect !== undefined, `${name}: its scenario has no expected verdict`)
  }
}

/** A protocol's declaration drives the command line, the lab and the checkers, so it must be complete. */
export function declarationTests(under: ProtocolUnderTest): ProtocolTest[] {
  return [
    { name: 'describes itself', run: () => describesItself(under) },
    { name: 'declares how many faults it tolerates', run: () => declaresResilience(under) },
    { name: 'declares its roles, including the leader', run: () => namesRoles(under) },
    {
      name: 'declares parameters whose defaults are in range',
      run: () => declaresParameters(under),
    },
    { name: 'declares its messages, records and timers', run: () => declaresSchema(under) },
    { name: 'builds requests that its codec can encode', run: () => formsRequests(under) },
    {
      name: 'has uniquely named properties, with new checkers for every run',
      run: () => checksFreshly(under),
    },
    {
      name: 'declares attacks that use its own message type',
      run: () => namesAttacks(under),
    },
    {
      name: 'declares what breaks just outside its model',
      run: () => declaresBrokenAssumptions(under),
    },
    {
      name: 'has planted bugs, each of which breaks a property that is checked',
      run: () => plantsBugs(under),
    },
  ]
}
