import type {
  MessageSummary,
  NodeSummary,
  Presentation,
  RelayedOrderSummary,
} from '@quorate/protocol-api'
import {
  commander,
  type Generals,
  type GeneralsMessage,
  nextRelays,
  type OralGenerals,
  pathNumber,
  type RelayPath,
  type SignedGenerals,
  signers,
} from '../byzantine-generals.ts'
import { generalsCaption } from './generals.caption.ts'

export const oralPresentation: Presentation<OralGenerals> = {
  summary: (node) => summary(node, node.heard.get(pathNumber([commander], 0))),
  message,
  relayedOrders: oralOrders,
  caption: generalsCaption,
}

export const signedPresentation: Presentation<SignedGenerals> = {
  summary: (node) => summary(node, [...node.seen].join(' and ')),
  message,
  relayedOrders: signedOrders,
  caption: generalsCaption,
}

/** @param heard the order that a lieutenant has received */
function summary(node: Generals, heard: string | undefined): NodeSummary {
  const { decision, isCommander, order, round } = node
  const period = { name: 'round', number: round }
  const known = isCommander ? order : heard
  const value = decision ?? known
  return {
    status: isCommander ? 'leader' : decision === undefined ? 'follower' : 'decided',
    role: isCommander ? 'commander' : 'lieutenant',
    period,
    ...(isCommander ? {} : { follows: commander }),
    ...(value ? { value } : {}),
    timer: 'round',
  }
}

function message(given: unknown): MessageSummary {
  const content = given as GeneralsMessage
  const path = content.kind === 'oral' ? content.path : signers(content.chain)
  // The last general in the path is the sender.
  const [source, ...before] = path.slice(0, -1).reverse()
  const { order } = content
  if (source === undefined) return { kind: 'data', period: 0, text: `orders it to ${order}` }
  const others = before.map((general) => `, who had it from ${general}`).join('')
  const text =
    content.kind === 'oral'
      ? `reports that ${source} ordered it to ${order}${others}`
      : `shows the order to ${order}, signed by ${path.join(', ')}`
  return { kind: 'vote', period: path.length - 1, text }
}

/** Every path along which this lieutenant receives an order (§3). */
function oralOrders(node: OralGenerals): RelayedOrderSummary[] {
  if (node.isCommander) return []
  const { nodes, self } = node.host
  const orders: RelayedOrderSummary[] = []
  const add = (path: RelayPath): void => {
    orders.push({
      path,
      said: node.heard.get(pathNumber(path, nodes.length)),
      taken: node.decision === undefined ? undefined : node.obtained(path),
    })
    if (path.length === node.lastRound) return
    for (const next of nextRelays(path, self, nodes.length)) add([...path, next])
  }
  add([commander])
  return orders
}

/** The orders signed by the commander that this lieutenant has seen (§4). It does not keep who relayed them. */
function signedOrders({ decision, seen }: SignedGenerals): RelayedOrderSummary[] {
  return [...seen].map((said) => ({ path: [commander], said, taken: decision }))
}
