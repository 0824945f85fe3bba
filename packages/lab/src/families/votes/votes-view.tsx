import { useComputed, useSignal } from '@preact/signals'
import type { NodeId, VotesSummary, VotingPhase } from '@quorate/protocol-api'
import { useMemo } from 'preact/hooks'
import { type FamilyProps, latestAt } from '../playback.ts'
import { quorumText } from '../quorum-text.ts'
import '../family.css'
import './votes.css'
import { saidBy, type Value, VotesIndex } from './votes-index.ts'

type Values = ReadonlyMap<string, Value>

const maxRows = 10
/** With more voters than this, only the count is shown. */
const maxSlots = 13

/** Shows the votes that each node has received, phase by phase. */
export default function VotesView({ playback }: FamilyProps) {
  const { recording, cursorMicros } = playback
  const index = useComputed(() => new VotesIndex(recording.value.family.votes ?? []))
  /** The decision that the user has chosen; undefined to follow the cursor. */
  const chosen = useSignal<number | undefined>(undefined)
  const subject = useComputed(() => chosen.value ?? index.value.subjectAt(cursorMicros.value))
  const values = useComputed(() => index.value.valuesOf(subject.value ?? 0))
  const number = subject.value
  const rows = number === undefined ? [] : index.value.at(number, cursorMicros.value)
  const first = rows.find((votes) => votes !== undefined)
  if (number === undefined || !first) return <p class="key">Nobody has voted yet.</p>
  const shown = rows.slice(0, maxRows)
  const { subjects } = index.value
  const position = subjects.indexOf(number)
  const go = (step: number) => {
    chosen.value = subjects[position + step]
  }
  // Nodes may be in different rounds: the last one is shown.
  const latest = rows.reduce(
    (best: VotesSummary, votes) =>
      votes && votes.period.number > best.period.number ? votes : best,
    first,
  )
  return (
    <section class="family votes" aria-labelledby="votes-title">
      <div class="heading">
        <h2 id="votes-title">
          Votes on {first.subject.name} {number}
        </h2>
        {latest.period.name !== first.subject.name &&
          !first.subject.name.includes(latest.period.name) && (
            <p class="key">
              {latest.period.name} {latest.period.number}
            </p>
          )}
        <p class="turn">
          <button type="button" disabled={position <= 0} onClick={() => go(-1)}>
            earlier
          </button>
          <button type="button" disabled={position >= subjects.length - 1} onClick={() => go(1)}>
            later
          </button>
          {chosen.value !== undefined && (
            <button
              type="button"
              onClick={() => {
                chosen.value = undefined
              }}
            >
              follow the run
            </button>
          )}
        </p>
      </div>
      <Meanings values={values.value} />
      <table>
        <thead>
          <tr>
            <th scope="col">
              <span class="unseen">node</span>
            </th>
            {latest.phases.map((phase, column) => (
              <PhaseHead
                key={phase.name}
                phase={phase}
                nodes={rows.length}
                isLast={column === latest.phases.length - 1}
              />
            ))}
          </tr>
        </thead>
        <tbody>
          {shown.map((votes, node) => {
            const at = latestAt(recording.value.nodeStates[node] ?? [], cursorMicros.value)
            return (
              <tr key={node} class={at?.condition === 'down' ? 'down' : ''}>
                <th scope="row">
                  {node}
                  {at?.condition !== 'up' && <small>{at?.condition}</small>}
                  {at?.byzantineStrategy && <small class="fault">Byzantine</small>}
                </th>
                {latest.phases.map(({ name }) => (
                  <td key={name}>
                    {at?.byzantineStrategy ? (
                      <ByzantineVotes said={saidBy(node, name, rows)} values={values.value} />
                    ) : (
                      <SamePhase phase={phaseOf(votes, name)} values={values.value} />
                    )}
                  </td>
                ))}
              </tr>
            )
          })}
        </tbody>
      </table>
      {shown.length < rows.length && (
        <p class="key">
          These are the first {shown.length} of {rows.length} nodes.
        </p>
      )}
      {rows.some((votes) => votes?.lock) && (
        <ul class="locks">
          {shown.map(
            (votes, node) =>
              votes?.lock && (
                <li key={node}>{`${node} is ${withLetters(votes.lock, values.value)}`}</li>
              ),
          )}
        </ul>
      )}
    </section>
  )
}

function phaseOf(votes: VotesSummary | undefined, name: string): VotingPhase | undefined {
  return votes?.phases.find((phase) => phase.name === name)
}

/** Replaces a value in a text with its letter. */
function withLetters(text: string, values: Values): string {
  for (const { letter, meaning } of values.values()) {
    if (text.includes(` ${meaning} `)) return text.replace(meaning, letter)
  }
  return text
}

function Meanings({ values }: { readonly values: Values }) {
  const named = [...values.values()].filter(
    ({ letter, meaning }) => /\w/.test(letter) && letter !== meaning,
  )
  if (named.length === 0) return null
  return (
    <ul class="meanings">
      {named.map(({ letter, meaning, tone }) => (
        <li key={letter} class={tone}>
          <b>{letter}</b> {meaning}
        </li>
      ))}
    </ul>
  )
}

function PhaseHead({
  phase,
  nodes,
  isLast,
}: {
  readonly phase: VotingPhase
  readonly nodes: number
  readonly isLast: boolean
}) {
  const { name, needed, speakers } = phase
  const isVote = speakers.length !== 1
  return (
    <th scope="col">
      <b>{name}</b>
      <small>
        {isVote
          ? `needs ${needed} of ${speakers.length || nodes}`
          : isLast
            ? 'final'
            : `by ${speakers[0]}`}
      </small>
      {isVote && speakers.length > 0 && speakers.length <= maxSlots && (
        <span class="slots names" aria-hidden="true">
          {speakers.map((speaker, index) => (
            <i key={index}>{speaker}</i>
          ))}
        </span>
      )}
    </th>
  )
}

/** Memoised, because a step changes only one cell. */
function SamePhase({ phase, values }: Parameters<typeof Phase>[0]) {
  return useMemo(() => <Phase phase={phase} values={values} />, [phase, values])
}

/** One phase at one node: a slot for each voter, and the count for the leading value. */
function Phase({
  phase,
  values,
}: {
  readonly phase: VotingPhase | undefined
  readonly values: Values
}) {
  if (!phase) return null
  const { needed, outcome, said } = phase
  const counts = new Map<string, number>()
  for (const value of said) if (value !== undefined) counts.set(value, (counts.get(value) ?? 0) + 1)
  const [most] = [...counts].sort(([, left], [, right]) => right - left)
  const leading = most && values.get(most[0])
  return (
    <>
      <span class="slots" aria-hidden="true">
        {said.length <= maxSlots &&
          said.map((value, index) => {
            const shown = value === undefined ? undefined : values.get(value)
            const state = !shown ? 'empty' : value === most?.[0] ? 'with' : 'against'
            return (
              <i
                key={index}
                class={`${shown?.tone ?? ''} ${state} ${outcome && state === 'with' ? 'won' : ''}`}
              >
                {shown?.letter}
              </i>
            )
          })}
      </span>
      {said.length === 1 ? (
        <span class={outcome ? '' : 'unseen'}>{outcome ?? 'not yet'}</span>
      ) : (
        <span class={most ? '' : 'unseen'}>
          <b>{quorumText(most?.[1] ?? 0, needed)}</b>{' '}
          {outcome ?? (leading ? `for ${leading.letter}` : '')}
        </span>
      )}
    </>
  )
}

/** The votes that a Byzantine node has sent, and to whom. */
function ByzantineVotes({
  said,
  values,
}: {
  readonly said: Map<string, NodeId[]>
  readonly values: Values
}) {
  return (
    <>
      <span class="slots" aria-hidden="true">
        {[...said.keys()].map((value, index) => (
          <i key={value} class={`${values.get(value)?.tone} ${index === 0 ? 'with' : 'against'}`}>
            {values.get(value)?.letter}
          </i>
        ))}
      </span>
      {said.size > 1 && <b class="fault">equivocates</b>}
      {[...said].map(([value, listeners]) => (
        <span key={value}>
          <b>{values.get(value)?.letter}</b> to {listeners.join(' ')}
        </span>
      ))}
    </>
  )
}
