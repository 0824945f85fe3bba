import { useSignal } from '@preact/signals'
import type { NodeId } from '@quorate/core/model'
import { type FamilyProps, latestAt } from '../reel.ts'
import '../family.css'
import './hearsay.css'
import { type Saying, sayingsAt } from './sayings.ts'

/** The tree of relayed orders that one general has received, and the majority that it computes at each level. */
export default function HearsayView({ reel }: FamilyProps) {
  const chosen = useSignal<NodeId | undefined>(undefined)
  const film = reel.film.value
  const micros = reel.cursorMicros.value
  const all = film.family.hearsay ?? []
  const isLiar = (node: NodeId) => latestAt(film.glances[node] ?? [], micros)?.lies !== undefined
  const listeners = all.flatMap((list, node) => (list.length > 0 ? [node] : []))
  const listener = chosen.value ?? listeners.find((node) => !isLiar(node)) ?? 1
  const sayings = sayingsAt(all[listener] ?? [], micros)
  return (
    <section class="family hearsay" aria-labelledby="hearsay-title">
      <div class="heading">
        <h2 id="hearsay-title">Orders received by general {listener}</h2>
        <fieldset>
          <legend class="unseen">General</legend>
          {listeners.map((node) => (
            <button
              key={node}
              type="button"
              class={isLiar(node) ? 'fault' : ''}
              aria-pressed={node === listener}
              aria-label={`general ${node}${isLiar(node) ? ', a traitor' : ''}`}
              onClick={() => {
                chosen.value = node
              }}
            >
              {node}
            </button>
          ))}
        </fieldset>
      </div>
      {sayings.length === 0 ? (
        <p class="key">No order has arrived yet.</p>
      ) : (
        <Sayings sayings={sayings} isLiar={isLiar} />
      )}
    </section>
  )
}

function Sayings({
  sayings,
  isLiar,
}: {
  readonly sayings: readonly Saying[]
  readonly isLiar: (node: NodeId) => boolean
}) {
  const areLeaves = sayings.every(({ path, repeated }) => path.length > 2 && repeated.length === 0)
  return (
    <ul class={areLeaves ? 'leaves' : ''}>
      {sayings.map(({ path, repeated, said, taken }) => {
        const [speaker, before] = path.toReversed() as [NodeId, NodeId | undefined]
        return (
          <li key={`${path.join()} ${path.length === 1 ? said : ''}`}>
            <span class="saying">
              <b class={`speaker ${isLiar(speaker) ? 'fault' : ''}`}>{speaker}</b>
              <span>
                {isLiar(speaker) && <span class="unseen">, a traitor,</span>}{' '}
                {before === undefined ? 'orders' : areLeaves ? '' : `says that ${before} said`}{' '}
                <Order order={said} />
              </span>
              {repeated.length > 0 && taken !== undefined && (
                <span class="taken">
                  by majority <Order order={taken} />
                </span>
              )}
            </span>
            {repeated.length > 0 && <Sayings sayings={repeated} isLiar={isLiar} />}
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
