import type { Lesson } from './lesson.ts'
import { badWeather } from './lessons/bad-weather.ts'
import { clocks } from './lessons/clocks.ts'
import { coins } from './lessons/coins.ts'
import { generals } from './lessons/generals.ts'
import { hotstuff } from './lessons/hotstuff.ts'
import { multiPaxos } from './lessons/multi-paxos.ts'
import { nakamoto } from './lessons/nakamoto.ts'
import { noEnd } from './lessons/no-end.ts'
import { paxos } from './lessons/paxos.ts'
import { pbft } from './lessons/pbft.ts'
import { raft } from './lessons/raft.ts'
import { silence } from './lessons/silence.ts'

/** All lessons, in the order of the guide: each assumes less than the previous one. */
export const lessons: readonly Lesson[] = [
  clocks,
  silence,
  noEnd,
  paxos,
  multiPaxos,
  raft,
  coins,
  generals,
  badWeather,
  pbft,
  hotstuff,
  nakamoto,
]
