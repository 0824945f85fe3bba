import { Random } from '@quorate/primitives/random'
import type { AnyNode, Monitor, NodeId, WorldClient } from '@quorate/protocol-api'
import { defineProtocol } from '@quorate/protocols/define-protocol/define-protocol'
import type { ExploreOptions } from '../setup/options.ts'
import { worldHistory } from '../setup/world-history.ts'
import type { HistoryVariable } from '../world/history.ts'
import { specificationStateIn } from '../world/specification-history.ts'
import { allOutputs } from './all-outputs.ts'
import type { NaiveOptions, NaiveRequest, NaiveRole } from './naive-world.ts'
import { type RandomNode, randomProtocol } from './random-protocol.ts'

const any = Number.POSITIVE_INFINITY
const command = { kind: 'go' }

/** The same world for the model checker and for the naive one. */
export interface RandomSystem {
  readonly options: ExploreOptions
  readonly naive: NaiveOptions
}

/** A random protocol in a world with random channels, faults, clocks, Byzantine nodes, clients and history. */
export function randomSystem(seed: number): RandomSystem {
  const random = new Random(seed)
  const nodes = random.pick([2, 2, 3, 3, 3, 4])
  const nodeOrAny = () => (random.bernoulli(0.5) ? random.below(nodes) : undefined)
  const time = drawTime(random, nodes)
  const { isOrdered, ...network } = drawNetwork(random, time.timing === 'lockstep')
  const bounds = drawBounds(random)
  const drawClass = (classSeed: number) =>
    randomProtocol({
      seed: classSeed,
      symmetric: random.bernoulli(0.2),
      throws: random.bernoulli(0.3),
      forwards: random.bernoulli(0.2),
      sendsToSelf: random.bernoulli(0.4),
      tosses: random.bernoulli(0.3),
      timed: time.clock !== 'still',
    })
  const nodeClass = drawClass(seed)
  const byzantine = drawByzantine(random, nodes, drawClass(-seed))
  const roles = !byzantine && random.bernoulli(0.2) ? drawRoles(random, nodes) : undefined
  const commandNodes = Array.from({ length: random.below(3) }, nodeOrAny)
  const clients = Array.from({ length: random.pick([0, 0, 0, 0, 1, 2]) }, () => {
    const node = nodeOrAny()
    return { requests: 1 + random.below(2), ...(node !== undefined && { node }) }
  })
  const retries = random.bernoulli(0.5)
  const hasGoal = random.bernoulli(0.3)
  const messagesSurviveSender = random.bernoulli(0.2)
  const protocol = defineProtocol({
    name: 'random-system',
    family: 'crash',
    shape: 'none',
    node: nodeClass,
    channels: { lose: true, duplicate: true, reorder: !isOrdered },
    ...(roles && { roles: declaredRoles(roles) }),
    commands: [command],
    retries,
    monitors: random.bernoulli(0.2) ? [lastEvents(random.below(4 * nodes))] : [],
    goals: hasGoal ? [{ property: 'anything', eventually: () => true }] : [],
    worlds: [],
  })
  const twins = byzantine?.twins ?? []
  const attackers = byzantine?.attackers?.map(({ node }) => ({ node, attack: 'random' })) ?? []
  const { specification } = worldHistory(
    protocol,
    { name: '', nodes, clients, twins, attackers },
    [],
  )
  const history = (specification ?? drawHistory(random, nodes)) as ExploreOptions['history']
  const common = {
    nodeClass,
    nodes,
    draws: [0.25, 0.75],
    disk: random.pick(['instant', 'instant', 'asynchronous'] as const),
    positions: random.pick(['renewed', 'renewed', 'renewed', 'counted'] as const),
    ...time,
    ...network,
    ...byzantine,
    ...(history && { history }),
    ...(random.bernoulli(0.15) && { constraint: drawConstraint(random, nodes) }),
  }
  // Elsewhere the loss cannot change a verdict, and the model checker leaves it out.
  const restarts = bounds.restarts > 0 && (roles?.some((one) => one.crashes === 'recover') ?? true)
  const mattersToLose = hasGoal || time.timing === 'lockstep' || (isOrdered && restarts)
  return {
    options: {
      ...common,
      protocol,
      bounds,
      messagesSurviveSender,
      commands: commandNodes.map((node) => ({ command, ...(node !== undefined && { node }) })),
      ...(specification && { specification, clients }),
    },
    naive: {
      ...common,
      ...bounds,
      isOrdered,
      losesWithSender: mattersToLose && !messagesSurviveSender && bounds.losses !== any,
      ...(roles && { roles }),
      commands: commandNodes.map(() => command),
      commandNodes,
      clientRequests: (after) =>
        clients.flatMap((one, i) => nextRequest(one, commandNodes.length + i, retries, after)),
      broken: () => false,
    },
  }
}

function drawTime(random: Random, nodes: number) {
  const driftPpm = Array.from({ length: nodes }, () => random.pick([0, 0, 500_000]))
  const choices: Pick<NaiveOptions, 'clock' | 'timing' | 'driftPpm'>[] = [
    { clock: 'deadlines' },
    { clock: 'deadlines', timing: 'lockstep' },
    { clock: 'global', driftPpm },
  ]
  return choices[random.below(7)] ?? ({ clock: 'still' } as (typeof choices)[number])
}

function drawNetwork(random: Random, isLockstep: boolean) {
  const kind = random.pick(['multiset', 'multiset', 'set', 'ordered'] as const)
  const isOrdered = kind === 'ordered'
  return {
    isOrdered,
    network: kind === 'set' && !isLockstep ? 'set' : 'multiset',
    ignored: isOrdered || isLockstep || random.bernoulli(0.3) ? 'consumed' : 'kept',
  } as const
}

function drawBounds(random: Random) {
  const perTimer = [{ early: 1, late: 1 }, { early: any, late: 1 }, { late: 2 }]
  return {
    timeouts: random.pick<NaiveOptions['timeouts']>([0, 1, 1, 2, 3, any, any, ...perTimer]),
    crashes: random.pick([0, 0, 0, 0, 0, 1, 1, 2, any]),
    restarts: random.pick([0, 1, any, any]),
    losses: random.pick([0, 0, 0, 0, 1, any]),
    duplications: random.pick([0, 0, 0, 0, 0, 1]),
    blocks: 0,
  }
}

function drawByzantine(
  random: Random,
  nodes: number,
  nodeClass: NaiveOptions['nodeClass'],
): Pick<NaiveOptions, 'twins' | 'attackers'> | undefined {
  const node = random.below(nodes)
  const hears = random.pick(['in time', 'at once'] as const)
  return [
    { twins: [{ node, hears, second: [(node + 1) % nodes] }] },
    { twins: [{ node }] },
    { attackers: [{ node, hears, nodeClass }] },
  ][random.below(12)]
}

/** Node 0 has one role, and all other nodes have a second role. */
function drawRoles(random: Random, nodes: number): NaiveRole[] {
  const drawRole = (name: string, getsCommands: boolean): NaiveRole => {
    const crashes = random.pick(['recover', 'stop', 'stop', 'never'] as const)
    return { name, crashes, maxFaulty: crashes === 'stop' ? 1 : 0, getsCommands }
  }
  return [drawRole('head', true), ...Array(nodes - 1).fill(drawRole('tail', random.bernoulli(0.5)))]
}

/** The declaration of these roles, given the role of each node. */
export function declaredRoles(roles: readonly NaiveRole[]) {
  return Object.fromEntries(
    roles.map(({ name, crashes, maxFaulty, getsCommands }) => {
      const count = roles.filter((role) => role.name === name).length
      return [name, { count, crashes, maxFaulty, commands: getsCommands ? ['go'] : [] }]
    }),
  )
}

function drawConstraint(random: Random, nodes: number) {
  const [node, phase] = [random.below(nodes), 1 + random.below(2)]
  return (live: ReadonlyMap<NodeId, AnyNode>) =>
    (live.get(node) as RandomNode | undefined)?.phase !== phase
}

function drawHistory(random: Random, nodes: number) {
  const excluded = random.below(nodes)
  // Steps of different nodes do not commute under this history, although they may have no output.
  const lastSender: HistoryVariable<number> = {
    initial: -1,
    observes: ({ received, sent }) => received !== undefined && sent.length > 0,
    after: (_, { node }) => node,
    identity: { hash: (node) => node, equal: (left, right) => left === right },
    always: [],
  }
  const excluding = { ...lastSender, isExcluded: (node: number) => node === excluded }
  return [allOutputs, lastSender, excluding][random.below(6)]
}

/** Remembers where the last output, crash and restart happened. It fails if `culprit` has two outputs in a row. */
function lastEvents(culprit: NodeId): Monitor<{ output: number; fault: number }> {
  return {
    property: 'no two outputs in a row',
    initial: { output: -1, fault: -1 },
    output(state, { node }) {
      const isRepeated = state.output === node
      state.output = node
      return isRepeated && node === culprit ? 'two outputs in a row' : undefined
    },
    crashed(state, { node }) {
      state.fault = node
    },
    restarted(state, { node }) {
      state.fault = node
    },
  }
}

/** A random protocol refuses no request, so a client either repeats its last request or sends a new one. */
function nextRequest(
  { requests, node }: WorldClient,
  client: number,
  retries: boolean,
  history: unknown,
): NaiveRequest[] {
  const sent = specificationStateIn(history).requests.filter((one) => one.client === client)
  if (sent.reduce((sum, { attempts }) => sum + attempts, 0) >= requests) return []
  const repeats = retries && sent.at(-1)?.results.length === 0
  return [{ command, request: { client, sequence: sent.length + (repeats ? 0 : 1) }, node }]
}
