import { declaresCommands, hasOwnCommands } from '@quorate/properties/specification/own-commands'
import {
  type Awaited,
  type Micros,
  microsPerSecond,
  type NodeId,
  type ParameterValues,
  type Protocol,
  parameterValues,
} from '@quorate/protocol-api'
import { channelFaultsOf } from '@quorate/protocol-api/contract/channels'
import { checkStakes } from '@quorate/protocol-api/contract/stake'
import { blockIntervalOf } from '@quorate/protocol-api/system-model/block-interval'
import {
  hasExactClocksByDefault,
  looseClocks,
} from '@quorate/protocol-api/system-model/default-clocks'
import { hasDelayBound } from '@quorate/protocol-api/system-model/delay-bound'
import { maxDurationMicros, parseDuration } from '@quorate/protocol-api/text/units'
import { isBuiltOn, variantNamed } from '@quorate/protocols/catalogue'
import type { ByzantineStrategy } from '../../simulation/adversary.ts'
import { delayPatterns } from '../../simulation/network/extreme-delays.ts'
import type { NetworkProfile } from '../../simulation/network/profiles.ts'
import {
  defaultDelayBound,
  delayPatternOf,
  type Synchrony,
} from '../../simulation/network/synchrony.ts'
import type { Passing } from '../../simulation/network/transmission.ts'
import { defaultCosts, noCosts } from '../../simulation/node/costs.ts'
import { type DiskModel, defaultDisk, instantDisk } from '../../simulation/node/disk.ts'
import { parseRequestSize } from '../../simulation/sizes.ts'
import type { Step } from '../../simulation/steps/step.ts'
import { formatStep, parseStep } from '../../simulation/steps/step-spec.ts'
import { parseCommandName } from '../../simulation/workload/command-names.ts'
import { clientsOf } from '../clients/clients.ts'
import { checkFaults, parseByzantine } from '../scenario/byzantine-spec.ts'
import { parseListedCommand } from '../scenario/command-spec.ts'
import { withCurrentNames } from '../scenario/current-names.ts'
import { drawByzantine } from '../scenario/drawn-byzantine.ts'
import { isSubmission } from '../scenario/request-spec.ts'
import { commandOf, parseRequest } from '../scenario/request-text.ts'
import {
  InconsistentParameters,
  type Scenario,
  ScenarioError,
  within,
} from '../scenario/scenario.ts'
import { isBitcoinLike } from './bitcoin-like.ts'
import type { Plan, WorkloadName } from './plan.ts'
import { hasReads } from './plan.ts'
import { networkOf } from './plan-network.ts'
import { scriptOf } from './plan-script.ts'
import { checkPropertyNames } from './property-names.ts'
import { checkRandomFaults } from './random-faults.ts'
import { clientsNeeded } from './rate-clients.ts'

/**
 * Fills in the defaults of a scenario that has a valid shape and the current version.
 * @throws ScenarioError with a one-line message that says what is wrong, where, and how to fix it
 */
export function completePlan(given: Scenario): Plan {
  const { protocol: declared, mutant, node } = within('', () => variantNamed(given.protocol))
  const isLoosened = given.inexactClocks && hasExactClocksByDefault(declared)
  const protocol = isLoosened ? { ...declared, clocks: looseClocks } : declared
  const ofMutant = (mutant?.scenario ?? {}) as Partial<Scenario>
  // Given regions also give the number of nodes.
  const { nodes: _, ...anySize } = ofMutant
  const scenario = withCurrentNames({
    ...(given.regions === undefined ? ofMutant : anySize),
    ...given,
  })
  const { nodes, network } = networkOf(scenario, protocol)
  const parameters = within('', () => {
    const given = { ...mutant?.parameters, ...scenario.parameters }
    return parameterValues(protocol.node.schema.parameters, {
      ...blockParameters(network, protocol),
      ...protocol.defaultParameters?.(nodes, defaultDelayBound(network), given),
      ...given,
    })
  })
  checkParameters(protocol, parameters, nodes, scenario.allowExcessFaults ?? false)
  const workload = workloadOf(scenario, protocol)
  const stakes = within('stakes: ', () => plannedStakes(scenario.stakes, nodes, protocol))
  const synchrony = within('synchrony: ', () => synchronyOf(scenario.synchrony, protocol))
  const { disk, costs } = processingOf(scenario, protocol, synchrony)
  const plan: Plan = {
    scenario,
    protocol,
    mutant,
    node,
    seed: scenario.seed ?? 1,
    nodes,
    network,
    synchrony,
    ...scriptOf(scenario, { protocol, node, nodes, network, workload }),
    chaos: scenario.chaos ?? false,
    byzantine: within('', () => byzantineOf(scenario, nodes, protocol, stakes)),
    endMicros: within('for: ', () => endOf(scenario, protocol, parameters)),
    until: scenario.until,
    workload,
    clients: clientCountOf(scenario, { workload, nodes, network, disk }),
    thinkMicros: within('thinkTime: ', () =>
      scenario.thinkTime === undefined ? undefined : parseDuration(scenario.thinkTime),
    ),
    operationsPerSecond: within('rate: ', () => rateOf(scenario, workload)),
    readShare: within('reads: ', () => readShareOf(scenario, workload, protocol)),
    ...within('requestSize: ', () => requestBytesOf(scenario, workload)),
    ...within('variedRequests: ', () => variedRequestsOf(scenario, workload)),
    parameters,
    passing: (scenario.passing ?? 'reference') as Passing,
    disk,
    costs,
    hashShares: within('hashPower: ', () => hashSharesOf(scenario.hashPower, nodes, protocol)),
    ...(stakes && { stakes }),
    ...within('awaits: ', () => awaitsOf(scenario, workload, protocol)),
    membershipChanges: within('membershipChanges: ', () => membershipChangesOf(scenario, protocol)),
    steps: undefined,
  }
  within('', () => checkRandomFaults(plan))
  return withListedEvents(plan)
}

function withListedEvents(plan: Plan): Plan {
  const { steps, commands } = plan.scenario
  if (steps) return planWithSteps(plan, steps)
  checkPropertyNames(plan)
  return commands?.length ? planWithCommands(plan, commands) : plan
}

function planWithCommands(plan: Plan, specs: readonly string[]): Plan {
  if (plan.workload !== 'commands')
    throw new ScenarioError(
      `commands: only the workload commands sends them, not '${plan.workload}': leave them out${requestAdvice(plan)}`,
    )
  const commands = specs.map((spec) => within('', () => parseListedCommand(spec, plan)))
  return { ...plan, commands }
}

/** What to use in place of `commands`, if a scenario can script any request of this protocol. */
function requestAdvice({ protocol: { requests } }: Plan): string {
  const example =
    (requests.submit && 'submit alice pays bob 5 at 0@3s') ??
    (requests.write && 'put k1 v1@3s') ??
    (requests.propose && 'propose blue@3s')
  return example ? `, or use requests, as in --request '${example}'` : ''
}

function planWithSteps(plan: Plan, specs: readonly string[]): Plan {
  if (plan.chaos)
    throw new ScenarioError(
      'steps: listed steps cannot be combined with chaos: remove one of the two settings',
    )
  if (plan.requests)
    throw new ScenarioError(
      'requests: steps already list every request of a run: remove one of the two settings',
    )
  if (plan.scenario.commands?.length)
    throw new ScenarioError(
      'commands: steps already list every command of a run: remove one of the two settings',
    )
  const why = whyNotToWithhold(plan)
  if (why !== undefined) throw new ScenarioError(`steps: ${why}: leave them out`)
  const { schema } = plan.node
  const attackTimers = plan.protocol.attacks.flatMap(({ node }) => node.schema.timers)
  const names = {
    nodes: plan.nodes,
    clients: clientsOf(plan),
    messages: schema.message.kinds,
    timers: [...new Set([...schema.timers, ...attackTimers])],
  }
  const steps = specs.map((spec) => within('', () => parseStep(spec, names)))
  for (const step of steps) {
    if (step.kind === 'ask') within(`step '${formatStep(step)}': `, () => checkCommand(step, plan))
  }
  const listed = { ...plan, steps }
  checkPropertyNames(listed)
  return listed
}

function checkCommand(
  { command }: Extract<Step, { readonly kind: 'ask' }>,
  { protocol, workload }: Plan,
): void {
  if (workload === 'commands') parseCommandName(command, protocol)
  else if (commandOf(parseRequest(command), protocol.requests) === undefined)
    throw new RangeError(`${protocol.title} has no such command`)
}

/**
 * Why a protocol's runs cannot be given as steps: withholding a message or a timeout would break its
 * assumptions. Undefined if they can.
 * @internal
 */
export function whyNotToWithhold({
  protocol,
  workload,
  requests,
  membershipChanges,
}: Pick<Plan, 'protocol'> & Partial<Plan>): string | undefined {
  if (workload === 'store') return 'steps cannot list the watches and leases of the workload store'
  if (workload === 'transactions') return 'steps cannot list the workload transactions'
  if (requests?.some(isSubmission)) return 'steps cannot list transactions'
  if (workload === 'commands' && (requests || membershipChanges))
    return 'steps cannot list both the workload commands and other requests'
  if (protocol.synchrony === 'synchronous' || protocol.longestOutageMicros)
    return `${protocol.title} needs every message to arrive in time, but steps withhold those that they do not list`
  if (!channelFaultsOf(protocol).reorder)
    return `${protocol.title} needs messages to arrive in order, but a listed step may overtake one that is withheld`
  return undefined
}

/** The measured block sizes of a network, for a chain that has parameters of those names. */
function blockParameters(
  { blocks }: NetworkProfile,
  protocol: Protocol,
): { [name: string]: number } {
  if (!blocks || !isBitcoinLike(protocol)) return {}
  const { blockIntervalSeconds, ...sizes } = blocks
  const measured = Object.entries({ ...sizes, targetSpacingSeconds: blockIntervalSeconds })
  return Object.fromEntries(measured.filter(([name]) => name in protocol.node.schema.parameters))
}

function workloadOf(scenario: Scenario, protocol: Protocol): WorkloadName {
  const { write, read, propose, pay, submit } = protocol.requests
  const possible: WorkloadName[] = ['none']
  if (hasOwnCommands(protocol)) possible.unshift('commands')
  if (pay) possible.unshift('payments')
  if (submit) possible.unshift('transactions')
  if (propose) possible.unshift('proposals')
  // Its watches and leases trust one node, the leader above all.
  const hasTrustedLeader =
    protocol.shape === 'log' && protocol.leader !== undefined && !protocol.clients
  if (write && read && hasTrustedLeader) possible.unshift('store')
  if (write && (read || protocol.shape === 'log')) possible.unshift('key-value')
  const defaultWorkload = declaresCommands(protocol)
    ? 'commands'
    : (possible.find((name) => name !== 'payments') as WorkloadName)
  const workload = (scenario.workload?.split('+')[0] ?? defaultWorkload) as WorkloadName
  if (!possible.includes(workload)) {
    throw new ScenarioError(
      `workload: ${protocol.title} has no '${workload}': it has ${possible.join(', ')}`,
    )
  }
  if (scenario.workload === 'store+unanimous-first-election' && !isBuiltOn(protocol, 'raft'))
    throw new ScenarioError(`workload: only Raft has '${scenario.workload}'`)
  return workload
}

function clientCountOf(
  { clients, rate, steps }: Scenario,
  planned: Pick<Plan, 'workload' | 'nodes' | 'network' | 'disk'>,
): number {
  const { workload, nodes } = planned
  if (workload === 'none') return 0
  if (clients !== undefined) return clients
  // Steps list every request, so a rate has no effect on them.
  if (rate === undefined || workload !== 'key-value' || steps)
    return defaultClients(workload, nodes)
  return clientsNeeded(rate, planned)
}

function defaultClients(workload: WorkloadName, nodes: number): number {
  switch (workload) {
    case 'proposals':
      return nodes
    case 'payments':
    case 'transactions':
    case 'commands':
      return 3
    case 'key-value':
    case 'store':
      return 5
    case 'none':
      return 0
  }
}

function byzantineOf(
  scenario: Scenario,
  nodes: number,
  protocol: Protocol,
  stakes: Plan['stakes'],
): ReadonlyMap<NodeId, ByzantineStrategy> {
  const { byzantine, chaos = false, allowExcessFaults = false } = scenario
  if (byzantine === undefined)
    return chaos ? drawByzantine(scenario.seed ?? 1, nodes, protocol, stakes) : new Map()
  if (byzantine.length === 0) return new Map()
  const strategies = parseByzantine(byzantine, nodes, protocol)
  checkFaults(strategies, nodes, protocol, allowExcessFaults)
  return strategies
}

function synchronyOf(text: string | undefined, protocol: Protocol): Synchrony {
  if (text === undefined) return { kind: hasDelayBound(protocol) ? 'synchronous' : 'measured' }
  if (text === 'sync') return { kind: 'synchronous' }
  const delays = delayPatterns.find((pattern) => text === `sync:${pattern}`)
  if (delays) return { kind: 'synchronous', delays }
  if (text === 'async') return { kind: 'asynchronous' }
  const match = /^partial:(.+)$/.exec(text)
  if (!match)
    throw new RangeError(
      `'${text}' is not a synchrony: write sync, partial:5s or async, or one of ${delayPatterns.map((pattern) => `sync:${pattern}`).join(', ')}`,
    )
  return { kind: 'partial', gstMicros: parseDuration(match[1] as string) }
}

/** The time that nodes take. With delays of the whole of Δ, none is left for their disks and CPUs. */
function processingOf(
  scenario: Scenario,
  protocol: Protocol,
  synchrony: Synchrony,
): Pick<Plan, 'disk' | 'costs'> {
  const disk = within('disk: ', () => diskOf(scenario.disk ?? 'default'))
  if (delayPatternOf(synchrony)) return { disk: instantDisk, costs: noCosts }
  // A miner's work is hashing, which is simulated as a lottery. All other costs are included in the
  // network's latencies.
  return { disk, costs: isBitcoinLike(protocol) ? noCosts : defaultCosts }
}

function diskOf(text: string): DiskModel {
  if (text === 'default') return defaultDisk
  if (text === 'none') return instantDisk
  if (!/^\d/.test(text))
    throw new RangeError(
      `'${text}' is not a disk model: write default, none, or the duration of an fsync such as 2ms`,
    )
  return { ...defaultDisk, syncMicros: parseDuration(text) }
}

/** The default length of a run: twenty seconds of a log, or a hundred blocks of a chain. */
function endOf(scenario: Scenario, protocol: Protocol, parameters: ParameterValues): Micros {
  if (scenario.for !== undefined) {
    const micros = parseDuration(scenario.for)
    if (micros === 0)
      throw new RangeError(`'${scenario.for}' is not a valid duration: write one such as 60s`)
    return micros
  }
  const intervalMicros = blockIntervalOf({ protocol, parameters })
  if (protocol.shape === 'chain' && intervalMicros !== undefined) {
    // With `until` the run ends by itself. This limit leaves time for a slow start and an unlucky seed.
    const blocks = scenario.until === undefined ? 100 : scenario.until * 5 + 50
    return Math.min(maxDurationMicros, Math.round(blocks * intervalMicros))
  }
  return (scenario.until === undefined ? 20 : 3600) * microsPerSecond
}

function hashSharesOf(
  shares: readonly number[] | undefined,
  nodes: number,
  protocol: Protocol,
): number[] {
  if (!shares) return new Array<number>(nodes).fill(1 / nodes)
  if (!protocol.initialHashesPerSecond)
    throw new RangeError(`${protocol.title} does not mine: leave it out`)
  if (shares.length !== nodes) {
    const count = shares.length === 1 ? '1 share' : `${shares.length} shares`
    throw new RangeError(`${count} for ${nodes} nodes: give one for each node`)
  }
  const sum = shares.reduce((total, share) => total + share, 0)
  if (!(sum > 0 && sum <= Number.MAX_VALUE))
    throw new RangeError('the shares are all zero, or too large: write them such as 3,1,1')
  return shares.map((share) => share / sum)
}

function plannedStakes(stakes: Plan['stakes'], nodes: number, protocol: Protocol): Plan['stakes'] {
  if (protocol.family !== 'proof-of-stake') {
    if (stakes) throw new RangeError(`${protocol.title} does not count stake: leave it out`)
    return undefined
  }
  if (stakes) checkStakes(stakes, nodes)
  return stakes ?? new Array<number>(nodes).fill(1)
}

function awaitsOf(
  { awaits }: Scenario,
  workload: WorkloadName,
  protocol: Protocol,
): Pick<Plan, 'awaits'> {
  if (awaits === undefined) return {}
  if (awaits === 'final' && protocol.finality === 'none')
    throw new RangeError(`no block of ${protocol.title} is ever final`)
  if (workload === 'transactions') return { awaits: awaits as Awaited }
  throw new RangeError(
    `only the workload transactions has this choice, not '${workload}': leave it out`,
  )
}

function rateOf({ rate, thinkTime }: Scenario, workload: WorkloadName): number | undefined {
  if (rate === undefined) return undefined
  if (workload !== 'key-value') throw new RangeError(`'${workload}' has no rate: leave it out`)
  if (thinkTime !== undefined)
    throw new RangeError('an open-loop rate has no thinkTime: remove one of the two settings')
  return rate
}

function readShareOf(
  { reads }: Scenario,
  workload: WorkloadName,
  protocol: Protocol,
): number | undefined {
  if (reads !== undefined && !hasReads(workload))
    throw new RangeError(`'${workload}' has no reads: leave it out`)
  if (!hasReads(workload) || protocol.requests.read) return reads
  if (reads) throw new RangeError(`${protocol.title} has no read command: leave it out`)
  return 0
}

function requestBytesOf(
  { requestSize }: Scenario,
  workload: WorkloadName,
): Pick<Plan, 'requestBytes'> {
  if (requestSize === undefined) return {}
  if (workload !== 'key-value')
    throw new RangeError(`only the workload key-value has one, not '${workload}': leave it out`)
  return { requestBytes: parseRequestSize(requestSize) }
}

function variedRequestsOf(
  { variedRequests }: Scenario,
  workload: WorkloadName,
): Pick<Plan, 'variedRequests'> {
  if (!variedRequests) return {}
  if (!hasReads(workload)) throw new RangeError(`'${workload}' has no reads: leave it out`)
  return { variedRequests }
}

function membershipChangesOf({ membershipChanges = false }: Scenario, protocol: Protocol): boolean {
  if (membershipChanges && !protocol.requests.configure && !protocol.requests.transfer)
    throw new RangeError(`${protocol.title} has fixed members: leave it out`)
  return membershipChanges
}

function checkParameters(
  protocol: Protocol,
  values: Plan['parameters'],
  nodes: number,
  allowExcessFaults: boolean,
): void {
  try {
    protocol.checkParameters?.(values, nodes, allowExcessFaults)
  } catch (error) {
    throw error instanceof RangeError ? new InconsistentParameters(error.message) : error
  }
}
