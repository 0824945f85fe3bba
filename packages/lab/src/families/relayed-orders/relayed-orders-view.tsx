import { useSignal } from '@preact/signals'
import type { NodeId } from '@quorate/protocol-api'
import { type FamilyProps, isByzantineAt } from '../playback.ts'
import '../family.css'
import './relayed-orders.css'
import { type RelayNode, relayTreeAt } from './relay-tree.ts'

/** The tree of relayed orders that one general has received, and the majority that it computes at each level. */
export default function RelayedOrdersView({ playback }: FamilyProps) {
  const chosen = useSignal<NodeId | undefined>(undefined)
  const recording = playback.recording.value
  const micros = playback.cursorMicros.value
  const all = recording.family.relayedOrders ?? []
  const isByzantine = (node: NodeId) => isByzantineAt(recording, node, micros)
  const listeners = all.flatMap((list, node) => (list.length > 0 ? [node] : []))
  const listener = chosen.value ?? listeners.find((node) => !isByzantine(node)) ?? 1
  const orders = relayTreeAt(all[listener] ?? [], micros)
  return (
    <section class="family relayed-orders" aria-labelledby="orders-title">
      <div class="heading">
        <h2 id="orders-title">Orders received by general {listener}</h2>
        <fieldset>
          <legend class="unseen">General</legend>
          {listeners.map((node) => (
            <button
              key={node}
              type="button"
              class={isByzantine(node) ? 'fault' : ''}
              aria-pressed={node === listener}
              aria-label={`general ${node}${isByzantine(node) ? ', a traitor' : ''}`}
              onClick={() => {
                chosen.value = node
              }}
            >
              {node}
            </button>
          ))}
        </fieldset>
      </div>
      {orders.length === 0 ? (
        <p class="key">No order has arrived yet.</p>
      ) : (
        <RelayTree orders={orders} isByzantine={isByzantine} />
      )}
    </section>
  )
}

function RelayTree({
  orders,
  isByzantine,
}: {
  readonly orders: readonly RelayNode[]
  readonly isByzantine: (node: NodeId) => boolean
}) {
  const areLeaves = orders.every(({ path, children }) => path.length > 2 && children.length === 0)
  return (
    <ul class={areLeaves ? 'leaves' : ''}>
      {orders.map(({ path, children, said, taken }) => {
        const [speaker, before] = path.toReversed() as [NodeId, NodeId | undefined]
        return (
          <li key={`${path.join()} ${path.length === 1 ? said : ''}`}>
            <span class="saying">
              <b class={`speaker ${isByzantine(speaker) ? 'fault' : ''}`}>{speaker}</b>
              <span>
                {isByzantine(speaker) && <span class="unseen">, a traitor,</span>}{' '}
                {before === undefined ? 'orders' : areLeaves ? '' : `says that ${before} said`}{' '}
                <Order order={said} />
              </span>
              {children.length > 0 && taken !== undefined && (
                <span class="taken">
                  by majority <Order order={taken} />
                </span>
              )}
            </span>
            {children.length > 0 && <RelayTree orders={children} isByzantine={isByzantine} />}
          </li>
        )
      })}
    </ul>
  )
}

function Order({ order }: { readonly order: string | undefined }) {
  if (order === undefined) return <i class="order silent">nothing yet</i>
  return <i class={`order ${order === 'attack' ? 't5' : 't1'} ${order}`}>{order}</i>
}
