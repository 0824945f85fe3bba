import type { Recording } from '@quorate/lab-recorder'
import type { PictureKind } from '@quorate/protocol-api'
import type { ComponentType } from 'preact'
import { lazy } from '../ui/lazy.tsx'
import type { FamilyProps } from './playback.ts'

/** The views that are specific to one family of protocols. Each is downloaded on demand. */
export interface Family {
  /** The title of its tab. */
  readonly title: string
  readonly View: ComponentType<FamilyProps>
  /** A view that replaces the logs. */
  readonly Aside?: ComponentType<FamilyProps>
}

const votes: Family = { title: 'Votes', View: lazy(() => import('./votes/votes-view.tsx')) }

/** With Byzantine nodes, also show which values can still reach a quorum. */
const votesWithByzantineNodes: Family = {
  ...votes,
  Aside: lazy(() => import('./votes/who-can-win.tsx')),
}

const ballots: Family = { title: 'Ballots', View: lazy(() => import('./ballots/ballots-view.tsx')) }

const relayedOrders: Family = {
  title: 'Orders',
  View: lazy(() => import('./relayed-orders/relayed-orders-view.tsx')),
}

const chain: Family = {
  title: 'Blocks',
  View: lazy(() => import('./chain/block-tree.tsx')),
  Aside: lazy(() => import('./chain/hash-power.tsx')),
}

const history: Family = {
  title: 'Operations',
  View: lazy(() => import('./history/operations-view.tsx')),
  Aside: lazy(() => import('./history/order-found.tsx')),
}

const pictures: { readonly [kind in PictureKind]: Family } = {
  views: { title: 'Views', View: lazy(() => import('./views/views-view.tsx')) },
  dag: { title: 'DAG', View: lazy(() => import('./dag/dag-view.tsx')) },
  population: { title: 'Samples', View: lazy(() => import('./population/population-view.tsx')) },
  slots: {
    title: 'Blocks',
    View: lazy(() => import('./slots/slots-view.tsx')),
    Aside: lazy(() => import('./slots/stake-bar.tsx')),
  },
}

/** The family that a recording has data for; undefined if the network and the logs are enough. */
export function familyOf({ family, nodeStates }: Recording): Family | undefined {
  if (family?.picture) return pictures[family.picture.kind]
  if (family?.votes) {
    return nodeStates.some((list) => list.at(-1)?.byzantineStrategy !== undefined)
      ? votesWithByzantineNodes
      : votes
  }
  if (family.history) return history
  if (family?.ballots) return ballots
  if (family?.relayedOrders) return relayedOrders
  return family?.chain ? chain : undefined
}
