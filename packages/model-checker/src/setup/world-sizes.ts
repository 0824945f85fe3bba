import type { CheckWorld, OpeningEvent, Protocol } from '@quorate/protocol-api'
import type { WorldClient, WorldCommand } from '@quorate/protocol-api/contract/check-world'
import type { ClusterSizes } from '@quorate/protocol-api/system-model/cluster-sizes'

const same = (left: unknown, right: unknown) => JSON.stringify(left) === JSON.stringify(right)

/** The members in which a world may be larger than another, and those that do not affect its runs. */
const sizeMembers = ['name', 'capped', 'commands', 'clients', 'bounds', 'messagesSurviveSender']

/** Whether a world differs from another only by further requests, freer requests and higher bounds, so that it has all its runs. */
export function containsWorld(large: CheckWorld, small: CheckWorld): boolean {
  const { commands = [], clients = [] } = large
  const limits: { readonly [kind: string]: unknown } = { ...large.bounds }
  const members = Object.keys({ ...large, ...small }) as (keyof CheckWorld)[]
  return (
    members.every((key) => sizeMembers.includes(key) || same(large[key], small[key])) &&
    (!large.messagesSurviveSender || !mayLoseWithSender(small)) &&
    (small.commands ?? []).every((one, i) =>
      [one, atAnyNode(one)].some((form) => same(form, commands[i])),
    ) &&
    (small.clients ?? []).every(
      ({ requests, node }, i) =>
        requests <= (clients[i]?.requests ?? 0) && node === (clients[i]?.node ?? node),
    ) &&
    Object.entries(small.bounds ?? {}).every(
      ([kind, limit]) =>
        limit === 0 || same(limit, limits[kind]) || Number(limit) <= Number(limits[kind]),
    )
  )
}

export function isSameSize(left: CheckWorld, right: CheckWorld): boolean {
  return containsWorld(left, right) && containsWorld(right, left)
}

function mayLoseWithSender({ messagesSurviveSender, bounds, opening }: CheckWorld): boolean {
  const hasScriptedCrash = typeof opening === 'object' && opening.some((one) => 'crash' in one)
  return !messagesSurviveSender && (Boolean(bounds?.crashes) || hasScriptedCrash)
}

function atAnyNode<Request extends WorldCommand | WorldClient>(request: Request): Request {
  const { node, ...rest } = request
  return typeof node === 'number' ? (rest as Request) : request
}

/**
 * The same world, in which each request may go to any node. Undefined if each already does. A request to a Byzantine
 * node stays there, since it gives that node something to equivocate about. So does a request that the opening sends.
 */
export function withRequestsAtAnyNode(world: CheckWorld): CheckWorld | undefined {
  const { commands, clients, twins = [], opening } = world
  const events = typeof opening === 'object' ? opening : []
  const isScripted = (index: number) =>
    events.some((event) => 'put' in event && event.put === index)
  const freed = <Request extends WorldCommand | WorldClient>(request: Request) =>
    twins.some(({ node }) => node === request.node) ? request : atAnyNode(request)
  const wide = {
    ...world,
    ...(commands && { commands: commands.map((one, i) => (isScripted(i) ? one : freed(one))) }),
    ...(clients && { clients: clients.map(freed) }),
  }
  return same(wide, world) ? undefined : { ...wide, name: `${world.name}, at any node` }
}

/**
 * A world and its smaller forms, the most general first: after a scripted opening, and with two nodes. Each keeps the
 * world's bounds.
 */
export function smallerWorlds(
  { node, nodeRoles, shape }: Protocol,
  sizes: ClusterSizes,
  world: CheckWorld,
): CheckWorld[] {
  const { commands, clients } = world
  // With roles, the declaration says where requests go.
  const atNode0 = !nodeRoles && {
    ...(commands && { commands: commands.map((one) => ({ ...one, node: 0 })) }),
    ...(clients && { clients: clients.map((one) => ({ ...one, node: 0 })) }),
  }
  const afterTimeouts = node.schema.timers.map((timeout) => {
    const opening: OpeningEvent[] = [{ timeout, node: 0 }, { settle: 'all' }]
    return [`after node 0's ${timeout} timeout`, { ...atNode0, opening }] as const
  })
  // Without requests, the nodes' first messages make the world large.
  const afterFirstMessages = (nodes: number) => {
    const settle = Array.from({ length: nodes - 1 }, (_, id) => id)
    const opening: OpeningEvent[] = [{ settle, others: 'late' }]
    return [`after all but node ${nodes - 1} have exchanged their messages`, { opening }] as const
  }
  const isSelfStarting =
    !commands?.length && !clients && world.timing !== 'lockstep' && !world.opening
  const variants = (nodes: number): CheckWorld[] =>
    [
      ['', {}] as const,
      ...(needsTimeouts(world) ? [] : afterTimeouts),
      ...(isSelfStarting && shape !== 'chain' ? [afterFirstMessages(nodes)] : []),
    ].map(([words, change]) => ({
      ...world,
      ...change,
      nodes,
      name: [world.name, nodes < world.nodes && `${nodes} nodes`, words].filter(Boolean).join(', '),
    }))
  return [...variants(world.nodes), ...(world.nodes > 2 && sizes.allows(2) ? variants(2) : [])]
}

/** In lockstep the timeouts are the rounds, and without requests nothing else makes the nodes act. */
function needsTimeouts({ timing, commands, clients }: CheckWorld): boolean {
  return timing === 'lockstep' || (!commands?.length && !clients)
}

/** The same world, in which no timer fires. Undefined if none fires anyway, or if the world needs its timeouts. */
export function withoutTimeouts(world: CheckWorld): CheckWorld | undefined {
  const { timeouts, ...bounds } = world.bounds ?? {}
  if (!timeouts || needsTimeouts(world)) return undefined
  const words = typeof world.opening === 'object' ? 'no other timeout' : 'no timeout'
  return { ...world, name: `${world.name}, ${words}`, bounds }
}

export function withCrash(world: CheckWorld): CheckWorld {
  return { ...world, name: `${world.name}, a crash`, bounds: { ...world.bounds, crashes: 1 } }
}

export function withSurvivingMessages(world: CheckWorld): CheckWorld {
  const name = `${world.name}, messages survive their sender`
  return { ...world, name, messagesSurviveSender: true }
}
