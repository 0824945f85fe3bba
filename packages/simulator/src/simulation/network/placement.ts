import type { Random } from '@quorate/primitives/random'
import { drawnByShare } from './peer-graph.ts'
import type { NetworkProfile } from './profile.ts'

/**
 * The region of each endpoint: the nodes, followed by the clients.
 * @param extraClients this many of the last clients have no effect on where the others are
 */
export function placed(
  profile: NetworkProfile,
  nodes: number,
  endpoints: number,
  random: Random,
  extraClients = 0,
): Int32Array {
  const { placement, regions } = profile
  const clients = endpoints - nodes
  switch (placement.kind) {
    case 'roundRobin':
      return Int32Array.from({ length: endpoints }, (_, endpoint) => endpoint % regions.length)
    case 'listed': {
      const { regionOfNode, regionOfClient = [...regions.keys()] } = placement
      const ofClient = (client: number) => regionOfClient[client % regionOfClient.length] as number
      return Int32Array.from(
        { length: endpoints },
        (_, endpoint) => regionOfNode[endpoint] ?? ofClient(endpoint - nodes),
      )
    }
    case 'shares': {
      let sum = 0
      const cumulative = placement.shares.map((share) => (sum += share))
      const ofNodes = drawnByShare(cumulative, nodes, random.split('nodes'))
      return Int32Array.from([
        ...ofNodes,
        ...drawnByShare(cumulative, clients - extraClients, random.split('clients')),
        ...new Array<number>(extraClients).fill(ofNodes[0] as number),
      ])
    }
  }
}
