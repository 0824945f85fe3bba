import type { Game } from '../../kit/game.ts'
import { playAndNarrate, viewText } from './raft-narration.ts'
import { raftRules } from './raft-rules.ts'
import { RaftServers } from './raft-servers.ts'
import { electionVerdict, isCommitted, lostWrite, raftVerdicts } from './raft-verdicts.ts'

export interface RaftState {
  readonly servers: RaftServers
  /** The moves that this figure offers. */
  readonly offered: RegExp
  /** The move that the picture suggests at the start. */
  readonly firstMove: string
  /** Whether a win ends the game. Later moves could otherwise bring a lost write back. */
  readonly endsWithWin: boolean
  narration: string
  isWon: boolean
}

export function raftMoves({ servers, offered, endsWithWin, isWon }: RaftState): string[] {
  return endsWithWin && isWon ? [] : servers.moves().filter((move) => offered.test(move))
}

interface RaftGameConfig
  extends Pick<Game<RaftState>, 'title' | 'goal' | 'solution' | 'rules' | 'options'> {
  /** The moves that were made before the reader's first. */
  readonly opening?: string
  readonly introduction: string
  readonly offered: RegExp
  readonly firstMove: string
  readonly verdicts?: typeof raftVerdicts
  isReached(servers: RaftServers): boolean
}

/** A game with three Raft servers. */
export function raftGame(config: RaftGameConfig): Game<RaftState> {
  const { opening, offered, firstMove, introduction, isReached, verdicts = raftVerdicts } = config
  const endsWithWin = config.rules !== undefined
  return {
    ...config,
    start(switched) {
      const servers = new RaftServers(3, switched)
      for (const move of opening?.split(' ') ?? []) servers.play(move)
      return { servers, offered, firstMove, endsWithWin, narration: introduction, isWon: false }
    },
    moves: raftMoves,
    play(state, move) {
      state.narration = playAndNarrate(state.servers, move)
      state.isWon ||= isReached(state.servers)
    },
    ...(config.rules && { next: (state) => helpfulMove(state.servers, raftMoves(state)) }),
    narration: ({ servers, narration }, viewer) =>
      viewer === undefined ? narration : viewText(servers, viewer),
    verdicts: ({ servers }) => verdicts(servers),
    isWon: ({ isWon }) => isWon,
    behaviour: ({ servers }) => servers.behaviour,
    viewers: { noun: 'server', nodes: [0, 1, 2] },
  }
}

/** What would happen next if the reader did nothing: a delivery, an election if nobody leads, or a write. */
function helpfulMove(servers: RaftServers, moves: readonly string[]): string | undefined {
  const starting = (verb: string) => moves.filter((move) => move.startsWith(verb))
  const logLength = (move: string) => servers.cluster.node(Number(move.at(-1))).lastIndex
  const elections = starting('elect').sort((one, other) => logLength(other) - logLength(one))
  return starting('send')[0] ?? (hasLeader(servers) ? starting('write')[0] : elections[0])
}

const hasLeader = (servers: RaftServers) => servers.cluster.nodes.some((id) => servers.isLeader(id))

/** Server 0 leads term 1, and all three have its empty entry. */
export const elected = 'elect0 send01 send01 send02 send01'
/** Also, A is committed on servers 0 and 2. */
export const committedWithout1 = `${elected} write0 send02`

export const election = raftGame({
  title: 'Elect two leaders in one term',
  goal: 'You decide whose timer runs out, and which request arrives first.',
  introduction: 'All three servers are followers in term 0. Let one or two of them time out.',
  offered: /^(elect|send)/,
  firstMove: 'elect0',
  verdicts: (servers) => [electionVerdict(servers)],
  solution: { moves: 'elect0 elect1 send02 send12' },
  isReached: hasLeader,
})

export const write = raftGame({
  title: 'Commit a write',
  goal: 'Send the leader a write, and deliver it. How many followers does it need?',
  opening: elected,
  introduction: 'Server 0 leads term 1. Every log starts with the empty entry of that term.',
  offered: /^(write|send|cut|heal)/,
  firstMove: 'write0',
  verdicts: () => [],
  solution: { moves: 'write0 send02 send02 send01' },
  isReached: (servers) => isCommitted(servers, 'A'),
})

export const takeover = raftGame({
  title: 'Elect a leader that lacks {A}',
  opening: `${committedWithout1} crash0`,
  introduction: 'The leader committed {A} with server 2, and crashed. Server 1 never got it.',
  offered: /^(elect|send|crash|restart)/,
  firstMove: 'elect1',
  solution: { moves: 'elect1 send12 elect2 send21 send21 send21' },
  isReached: hasLeader,
})

export const breakIt = raftGame({
  title: 'Break it: lose a committed write',
  introduction:
    'You control the timers, the network and the power. A press on a server crashes it, and a press on a link cuts it.',
  offered: /^(?!read)/,
  firstMove: 'elect0',
  isReached: (servers) => lostWrite(servers) !== undefined,
  rules: raftRules,
})
