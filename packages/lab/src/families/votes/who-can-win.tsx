import { useComputed } from '@preact/signals'
import type { NodeId, VotesSummary } from '@quorate/protocol-api'
import { type FamilyProps, latestAt } from '../playback.ts'
import './votes.css'
import { saidBy, saidIn, VotesIndex } from './votes-index.ts'

/** Shows why at most one value can reach a quorum: who has voted for each value, and who still could. */
export default function WhoCanWin({ playback }: FamilyProps) {
  const index = useComputed(() => new VotesIndex(playback.recording.value.family.votes ?? []))
  const subject = useComputed(() => index.value.subjectAt(playback.cursorMicros.value))
  const values = useComputed(() => index.value.valuesOf(subject.value ?? 0))
  if (subject.value === undefined) return null
  const rows = index.value.at(subject.value, playback.cursorMicros.value)
  const phase = votingPhase(rows)
  if (!phase) return null
  const { needed, speakers } = phase
  const voters = [...new Set(speakers)]
  const byzantineNodes = voters.filter(
    (node) =>
      latestAt(playback.recording.value.nodeStates[node] ?? [], playback.cursorMicros.value)
        ?.byzantineStrategy,
  )
  const supporters = new Map<string, NodeId[]>()
  for (const node of voters) {
    const heard = saidBy(node, phase.name, rows)
    // An honest node knows its own vote before the others receive it.
    const own = byzantineNodes.includes(node) ? undefined : saidIn(rows[node], phase.name, node)
    for (const value of new Set([...heard.keys(), ...(own === undefined ? [] : [own])])) {
      if (/^(nil|\?)$/.test(value)) continue
      supporters.set(value, [...(supporters.get(value) ?? []), node])
    }
  }
  const sides = [...supporters].sort(([, left], [, right]) => right.length - left.length)
  if (sides.length === 0) return null
  return (
    <section class="sides" aria-labelledby="sides-title">
      <h2 id="sides-title">{sides.length === 1 ? 'Who has voted for it' : 'Who can win'}</h2>
      <ul>
        {sides.map(([value, nodes]) => {
          const shown = values.value.get(value)
          const spent = voters.filter(
            (node) =>
              !nodes.includes(node) &&
              !byzantineNodes.includes(node) &&
              sides.some(([other, others]) => other !== value && others.includes(node)),
          )
          return (
            <li key={value} class={shown?.tone}>
              <span class="voters" aria-hidden="true">
                {voters.map((node) => (
                  <i key={node} class={nodes.includes(node) ? 'with' : 'empty'}>
                    {node}
                  </i>
                ))}
              </span>
              <span>
                <b>
                  {verdict(shown?.letter ?? '', nodes.length, voters.length - spent.length, needed)}
                </b>
                <small>{reason(nodes, spent, needed, voters.length)}</small>
              </span>
            </li>
          )
        })}
      </ul>
    </section>
  )
}

/** The first phase in which all vote. */
function votingPhase(rows: readonly (VotesSummary | undefined)[]) {
  for (const votes of rows) {
    const phase = votes?.phases.find(({ speakers }) => speakers.length > 1)
    if (phase) return phase
  }
  return undefined
}

function verdict(letter: string, votes: number, possible: number, needed: number): string {
  if (votes >= needed) return `${letter} has its quorum`
  return possible < needed ? `${letter} cannot reach one` : `${letter} needs ${needed - votes} more`
}

function reason(
  nodes: readonly NodeId[],
  spent: readonly NodeId[],
  needed: number,
  all: number,
): string {
  if (nodes.length >= needed || spent.length === 0 || all - spent.length >= needed) {
    return `${nodes.join(' ')} ${nodes.length === 1 ? 'has' : 'have'} voted for it`
  }
  return `${spent.join(' ')} ${spent.length === 1 ? 'has' : 'have'} voted for another`
}
