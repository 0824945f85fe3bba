import { nodesText } from '@quorate/protocol-api/text/caption-text'
import type { BlockAt } from './chain-at.ts'

/** The state of a user's chain at each node's head, and after the chosen block. */
export function StateTable({
  heads,
  chosen,
}: {
  readonly heads: readonly BlockAt[]
  readonly chosen: BlockAt
}) {
  if (!chosen.shownFields?.contents) return null
  const blocks = heads.some(({ index }) => index === chosen.index) ? heads : [chosen, ...heads]
  const contents = blocks.flatMap(({ shownFields }) => shownFields?.contents ?? [])
  const states = contents.map(({ state }) => new Map(state))
  // Beyond the last key that is known of every state, an empty cell would wrongly say that the key is missing.
  const [lastKey] = contents
    .flatMap(({ state, hasMoreKeys }) => (hasMoreKeys ? state.slice(-1).map(([key]) => key) : []))
    .sort()
  const keys = [...new Set(states.flatMap((state) => [...state.keys()]))]
    .filter((key) => lastKey === undefined || key <= lastKey)
    .sort()
  return (
    <section class="state-table" aria-labelledby="state-table-title">
      <h3 id="state-table-title">State</h3>
      <table>
        <thead>
          <tr>
            <th scope="col">key</th>
            {blocks.map(({ index, height, name, tipOf }) => (
              <th key={index} scope="col">
                {tipOf.length > 0 ? nodesText(tipOf) : 'chosen block'}
                <small>
                  after block {height}, {name}
                </small>
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {keys.map((key) => (
            <tr
              key={key}
              class={new Set(states.map((state) => state.get(key))).size > 1 ? 'differs' : ''}
            >
              <th scope="row">{key}</th>
              {blocks.map(({ index }, column) => (
                <td key={index}>{states[column]?.get(key) ?? '–'}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      {lastKey !== undefined && <p class="key">Only the first keys are shown.</p>}
    </section>
  )
}
