import { decideLinearizability } from '@quorate/properties/linearizability/linearizability'
import { registerModel } from '@quorate/properties/linearizability/register-model'
import { decode, text } from '@quorate/protocol-api'
import { type Game, verdict } from '../../kit/game.ts'
import { committedWithout1, elected, type RaftState, raftGame } from './raft-games.ts'
import type { RaftServers } from './raft-servers.ts'
import { holdersOf } from './raft-verdicts.ts'

export const healing = raftGame({
  title: 'Heal the partition',
  opening: `${elected} cut01 cut02 write0 elect1 send12 send12 write1 send12 send12`,
  introduction:
    'Server 0 is cut off, and still thinks that it leads. It took {A}, while the others elected server 1 and committed {B}.',
  offered: /^(send|cut|heal)/,
  firstMove: 'heal01',
  solution: { moves: 'heal01 send01 send10 send10' },
  isReached: (servers) => holdersOf(servers, 'A').length === 0,
})

/** The value that the read returned. The state machine lists all writes, of which the last counts. */
function valueRead({ readOutcome }: RaftServers): string | undefined {
  return readOutcome?.kind === 'done' ? decode(text, readOutcome.result).at(-1) : undefined
}

/** Both writes had finished before the read began. */
function isLinearizable(servers: RaftServers): boolean {
  const value = valueRead(servers)
  const operations = [
    ...servers.writes.map((written) => ({
      command: { kind: 'write', value: written } as const,
      result: { kind: 'write' } as const,
    })),
    ...(value
      ? [{ command: { kind: 'read' } as const, result: { kind: 'read', value } as const }]
      : []),
  ]
  const history = operations.map((operation, client) => ({
    ...operation,
    client,
    call: 2 * client,
    return: 2 * client + 1,
  }))
  return decideLinearizability(history, registerModel).verdict === 'linearizable'
}

const reading = raftGame({
  title: 'Read an old value',
  opening: `${committedWithout1} send01 cut01 cut02 elect1 send12 send12 write1 send12 send12`,
  introduction:
    'The client wrote {A} and then {B}, so a read must return {B}. Server 0 is cut off, and knows nothing of term 2.',
  offered: /^(read|send|cut|heal)/,
  firstMove: 'read0',
  options: [{ name: 'read-without-quorum', label: 'Leaders answer reads at once' }],
  verdicts: (servers) => [
    verdict(
      'The history is linearizable',
      !isLinearizable(servers) && 'The history is not linearizable',
    ),
  ],
  solution: { options: ['read-without-quorum'], moves: 'read0' },
  isReached: (servers) => !isLinearizable(servers),
})

function answerText(servers: RaftServers): string {
  const [value, id] = [valueRead(servers), servers.reader]
  if (value === undefined)
    return `Server ${id} learns of term 2, steps down and **refuses the read**. The client will ask the new leader.`
  return isLinearizable(servers)
    ? `Server ${id} answers {${value}}, the latest write.`
    : `**A stale read.** Server ${id} answers {${value}} from its own copy, although {B} was committed before the client asked.`
}

export const staleRead: Game<RaftState> = {
  ...reading,
  play(state, move) {
    const wasAnswered = state.servers.readOutcome !== undefined
    reading.play(state, move)
    if (!wasAnswered && state.servers.readOutcome) state.narration = answerText(state.servers)
  },
}
