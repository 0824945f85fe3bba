import type { CheckWorld, OpeningEvent, Protocol } from '@quorate/protocol-api'
import type { WorldClient, WorldCommand } from '@quorate/protocol-api/contract/check-world'
import type { ClusterSizes } from '@quorate/protocol-api/system-model/cluster-sizes'

const same = (left: unknown, right: unknown) => JSON.stringify(left) === JSON.stringify(right)

/** Whether a world differs from another only by further requests, freer requests and higher bounds, so that it has all its runs. */
export function containsWorld(large: CheckWorld, small: CheckWorld): boolean {
  const { name: _, capped: _capped, commands = [], clients = [], bounds = {}, ...rest } = large
  const {
    name: __,
    capped: __capped,
    commands: fewer = [],
    clients: fewerClients = [],
    bounds: lower = {},
    ...others
  } = small
  const limits: { readonly [kind: string]: unknown } = { ...bounds }
  return (
    same(rest, others) &&
    fewer.every((one, i) => [one, atAnyNode(one)].some((form) => same(form, commands[i]))) &&
    fewerClients.every(
      ({ requests, node }, i) =>
        requests <= (clients[i]?.requests ?? 0) && node === (clients[i]?.node ?? node),
    ) &&
    Object.entries(lower).every(
      ([kind, limit]) => same(limit, limits[kind]) || Number(limit) <= Number(limits[kind]),
    )
  )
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
 * Worlds to try if this one is too large to explore in full, the most telling first: with fewer kinds of events,
 * after a fixed beginning, and with fewer nodes.
 */
export function smallerWorlds(
  { node, nodeRoles, shape }: Protocol,
  sizes: ClusterSizes,
  world: CheckWorld,
): CheckWorld[] {
  const { capped: _, twins: __, ...given } = world
  // In lockstep the timeouts are the rounds, and a chain needs them for its blocks.
  const needsTimeouts = world.timing === 'lockstep' || (!world.commands?.length && !world.clients)
  const { timeouts: ___, ...withoutTimeouts } = world.bounds ?? {}
  const { commands, clients } = world
  // With roles, the declaration says where requests go.
  const atNode0 = !nodeRoles && {
    ...(commands && { commands: commands.map((one) => ({ ...one, node: 0 })) }),
    ...(clients && { clients: clients.map((one) => ({ ...one, node: 0 })) }),
  }
  const openings = node.schema.timers.map((timeout) => {
    const opening: OpeningEvent[] = [{ timeout, node: 0 }, { settle: 'all' }]
    return [`after node 0's ${timeout} timeout`, { ...atNode0, opening }] as const
  })
  const calm = [['no timeout', {}] as const, ...openings].map(
    ([words, change]) => [words, { ...change, bounds: withoutTimeouts }] as const,
  )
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
      ...(nodes < world.nodes ? [['', {}] as const] : []),
      ...(needsTimeouts ? [] : calm),
      ...(isSelfStarting && shape !== 'chain' ? [afterFirstMessages(nodes)] : []),
    ].map(([words, change]) => ({
      ...given,
      ...change,
      nodes,
      name: [world.name, nodes < world.nodes && `${nodes} nodes`, words].filter(Boolean).join(', '),
    }))
  return [...variants(world.nodes), ...(world.nodes > 2 && sizes.allows(2) ? variants(2) : [])]
}
