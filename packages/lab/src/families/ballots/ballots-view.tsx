import type { NodeId } from '@quorate/protocol-api'
import { type FamilyProps, latestAt } from '../playback.ts'
import { quorumText } from '../quorum-text.ts'
import '../family.css'
import './ballots.css'
import { type BallotAt, ballotsAt } from './ballots-at.ts'

/** Only this many of the latest ballots are shown. */
const maxBallots = 8

/**
 * Shows which nodes promised and accepted each ballot. Any two majorities intersect, so a later ballot
 * learns of a value that an earlier one chose.
 */
export default function BallotsView({ playback }: FamilyProps) {
  const micros = playback.cursorMicros.value
  const recording = playback.recording.value
  const ballots = ballotsAt(recording.family.ballots ?? [], micros)
  const nodes = Array.from({ length: recording.nodes }, (_, node) => node)
  const values = [...new Set(ballots.flatMap(({ value }) => value ?? []))]
  const toneOf = (value: string | undefined) =>
    value === undefined ? '' : ['t1', 't5', 't2', 't3', 't4'][values.indexOf(value) % 5]
  const shown = ballots.slice(-maxBallots)
  if (shown.length === 0) return <p class="key">Nobody has begun a ballot yet.</p>
  return (
    <section class="family ballots" aria-labelledby="ballots-title">
      <div class="heading">
        <h2 id="ballots-title">Ballots</h2>
        <p class="key">ring: promised</p>
        <p class="key">filled: accepted</p>
      </div>
      <table>
        <thead>
          <tr>
            <th scope="col">
              <span class="unseen">ballot </span>
              {ballots.length > shown.length && (
                <small>{ballots.length - shown.length} before</small>
              )}
            </th>
            {nodes.map((node) => {
              const at = latestAt(recording.nodeStates[node] ?? [], micros)
              return (
                <th key={node} scope="col" class={at?.condition === 'down' ? 'down' : ''}>
                  {node}
                  {at?.condition !== 'up' && <small>{at?.condition}</small>}
                </th>
              )
            })}
            <th scope="col">
              <span class="unseen">outcome</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {shown.map((ballot) => (
            <tr key={ballot.number} class={toneOf(ballot.value)}>
              <th scope="row">
                ballot {ballot.number}
                <small>of node {ballot.proposer}</small>
              </th>
              {nodes.map((node) => (
                <td key={node} class={ballot.bound?.by.includes(node) ? 'meets' : ''}>
                  <BallotCell ballot={ballot} node={node} />
                </td>
              ))}
              <td>
                <Outcome ballot={ballot} />
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      {shown.some(({ bound }) => bound) && (
        <p class="key">
          Circled twice: it reported an earlier accepted value to the new ballot. Any two majorities
          share a node, so a chosen value is always reported.
        </p>
      )}
    </section>
  )
}

function BallotCell({ ballot, node }: { readonly ballot: BallotAt; readonly node: NodeId }) {
  const accepted = ballot.accepted.includes(node)
  const promised = ballot.promised.includes(node)
  const state = accepted ? 'accepted' : promised ? 'promised' : 'silent'
  return (
    <span class={`ballot-cell ${state}`}>
      <span class="unseen">{state}</span>
    </span>
  )
}

function Outcome({ ballot }: { readonly ballot: BallotAt }) {
  const { accepted, bound, needed, promised, value } = ballot
  const isChosen = accepted.length >= needed
  return (
    <>
      {value === undefined ? (
        <span>
          <b>{quorumText(promised.length, needed)}</b> promise it
        </span>
      ) : (
        <span>
          <b class="value">{value}</b>{' '}
          {isChosen ? <b>is chosen</b> : `${accepted.length} of ${needed} accept it`}
        </span>
      )}
      {bound && value !== undefined && (
        <small>
          {bound.by.join(' ')} had accepted it in ballot {bound.ballot}
        </small>
      )}
    </>
  )
}
