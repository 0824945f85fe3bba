// The events of which the scripted runs are made. You need not read or change this file.

import type { ExerciseEvent } from 'quorate'
import type { Message } from './steps.ts'

export type Event = ExerciseEvent<Message>
type Choice = { newest?: boolean; duplicate?: boolean; change?: (message: Message) => Message }

const letters = 'abcdefghijklmnopqrstuvwxyz'

export const commands = [...letters].map((write) => ({ write }))

export const script = (situation: string, nodes: number, ...events: (Event | Event[])[]) => ({
  situation,
  nodes,
  commands,
  script: events.flat(),
})

export const timeout = (node: number): Event => ({ timeout: 'election', node })
export const heartbeat = (node: number): Event => ({ timeout: 'heartbeat', node })
export const put = (letter: string, node: number): Event => ({ put: letters.indexOf(letter), node })

/** Messages among these nodes arrive, and all others are lost. */
export const only = (...settle: number[]): Event => ({ settle })
/** Messages among these nodes arrive, and all others stay in flight. */
export const among = (...settle: number[]): Event => ({ settle, others: 'late' })

export const delivery =
  (kind: Message['kind']) =>
  (from: number, to: number, choice: Choice = {}): Event => ({
    deliver: [from, to],
    kind,
    ...choice,
  })
export const request = delivery('requestVote')
export const vote = delivery('requestVoteReply')
export const append = delivery('appendEntries')
export const reply = delivery('appendEntriesReply')
export const duplicate = { duplicate: true }
export const newest = { newest: true }

export const elect = (node: number, ...voters: number[]) => [timeout(node), only(node, ...voters)]
export const sync = (leader: number, ...followers: number[]) => [
  heartbeat(leader),
  only(leader, ...followers),
]
/** The leader gets a command for each letter, and copies it to these nodes only. */
export const write = (text: string, leader: number, ...followers: number[]) =>
  [...text].flatMap((letter) => [put(letter, leader), only(leader, ...followers)])
/** A leader that sends few entries at a time needs several heartbeats to bring a follower up to date. */
export const catchUp = (heartbeats: number, leader: number, ...followers: number[]) =>
  Array.from({ length: heartbeats }, () => sync(leader, ...followers)).flat()

/** Node 0 leads term 1, and has not noticed that node 1 leads term 2. */
export const twoLeaders = [...elect(0, 1, 2), ...elect(1, 2)]
