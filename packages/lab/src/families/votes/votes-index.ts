import type { RecordedVotes } from '@quorate/lab-recorder'
import type { Micros, NodeId, VotesSummary } from '@quorate/protocol-api'
import { latestAt } from '../playback.ts'

/** The labels of a nil vote, and of a vote whose value is unknown. */
const noValues = ['nil', '?']

/** How a value is shown: as one letter in its own colour. */
export interface Value {
  readonly letter: string
  readonly tone: string
  /** The value that the letter stands for: `k2=5`. */
  readonly meaning: string
}

const letters = 'abcdefghijklmnopqrstuvwxyz'
/** Neighbours in this order are easy to tell apart. */
const tones = ['t1', 't5', 't2', 't3', 't4']

/** Indexes a recording's votes by subject, for fast lookup of any decision at any time. */
export class VotesIndex {
  /** The subjects that have votes, in ascending order. */
  readonly subjects: readonly number[]
  readonly #bySubject = new Map<number, RecordedVotes[][]>()

  /** @param votes by node */
  constructor(votes: readonly (readonly RecordedVotes[])[]) {
    for (const [node, list] of votes.entries()) {
      for (const recorded of list) {
        const { number } = recorded.votes.subject
        let lists = this.#bySubject.get(number)
        if (!lists) {
          lists = votes.map(() => [])
          this.#bySubject.set(number, lists)
        }
        lists[node]?.push(recorded)
      }
    }
    this.subjects = [...this.#bySubject.keys()].sort((left, right) => left - right)
  }

  /** The subject that most nodes are voting on at this time. */
  subjectAt(micros: Micros): number | undefined {
    let latest: number | undefined
    for (const subject of this.subjects.toReversed()) {
      const known = this.at(subject, micros).filter((votes) => votes !== undefined).length
      if (known === 0) continue
      latest ??= subject
      if (2 * known > this.at(subject, micros).length) return subject
    }
    return latest
  }

  /** For each node, the votes that it had received by this time. */
  at(subject: number, micros: Micros): (VotesSummary | undefined)[] {
    return (this.#bySubject.get(subject) ?? []).map((list) => latestAt(list, micros)?.votes)
  }

  /** The values that receive votes, each with a letter that does not change over time. */
  valuesOf(subject: number): ReadonlyMap<string, Value> {
    const lists = this.#bySubject.get(subject) ?? []
    const all = lists.flat().sort((left, right) => left.atMicros - right.atMicros)
    const meanings = new Map<string, string>()
    const values = new Set<string>()
    for (const { votes } of all) {
      for (const { value, text } of votes.meanings) meanings.set(value, text)
      for (const { said } of votes.phases) {
        for (const value of said) if (value !== undefined) values.add(value)
      }
    }
    const named = [...values].filter((value) => !noValues.includes(value))
    const areShort = named.every((value) => value.length === 1)
    return new Map([
      ...noValues.map((value): [string, Value] => [
        value,
        {
          letter: value === 'nil' ? '–' : '?',
          tone: 'none',
          meaning: value === 'nil' ? 'nothing' : 'no value',
        },
      ]),
      ...named.map((value, index): [string, Value] => [
        value,
        {
          letter: areShort ? value : (letters[index % letters.length] as string),
          tone: tones[index % tones.length] as string,
          meaning: meanings.get(value) ?? value,
        },
      ]),
    ])
  }
}

/** One sender's vote in a phase, as one node received it. */
export function saidIn(
  votes: VotesSummary | undefined,
  phase: string,
  speaker: NodeId,
): string | undefined {
  const heard = votes?.phases.find(({ name }) => name === phase)
  return heard?.said[heard.speakers.indexOf(speaker)]
}

/** One node's votes in a phase, with the nodes that received each. A Byzantine node may have sent several. */
export function saidBy(
  speaker: NodeId,
  phase: string,
  rows: readonly (VotesSummary | undefined)[],
): Map<string, NodeId[]> {
  const said = new Map<string, NodeId[]>()
  for (const [listener, votes] of rows.entries()) {
    if (listener === speaker) continue
    const value = saidIn(votes, phase, speaker)
    if (value !== undefined) said.set(value, [...(said.get(value) ?? []), listener])
  }
  return said
}
