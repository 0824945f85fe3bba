import type { RunReport } from '@quorate/simulator/experiments'
import { fragmentOf, type SettingText, settingsOf } from '../setting-texts.ts'
import type { FaultInjector } from '../state/fault-injector.ts'

/** A run that the reader must break by injecting faults. The checkers decide whether they succeeded. */
export interface Challenge {
  /** Its name in the page's address: `#challenge=undecided`. */
  readonly name: string
  readonly title: string
  readonly task: string
  readonly hint: string
  /** The conclusion that the reader has demonstrated by winning. */
  readonly moral: string
  /** As in the page's address. */
  readonly scenario: string
  readonly startSeconds: number
  /** Matches the settings that the reader may add, as written in an address. */
  readonly moves: RegExp
  /** The buttons that make those moves (default: all). */
  readonly offer?: FaultInjector['offer']
  isWon(report: RunReport): boolean
}

export const challenges: readonly Challenge[] = [
  {
    name: 'undecided',
    title: 'Keep Paxos undecided',
    task: 'Nobody may decide in the first 0.3 s. You may delay messages, but not drop them.',
    hint: 'A value is chosen once two of three accept it. Delay each “accept”, twice if need be, until a higher ballot has reached its receiver. Then step forward to the next one.',
    moral:
      'No message was lost and no node crashed. Fischer, Lynch and Paterson proved that delays alone can keep any deterministic protocol undecided for ever, if it is safe and tolerates one crash.',
    scenario: 'protocol=paxos&nodes=3&network=wan&seed=1&param=proposers=2&for=300ms',
    startSeconds: 0.0675,
    // In the model of the FLP result, every message arrives exactly once.
    moves: /^intervene=(hold|deliver):/,
    offer: { prompt: 'Select a message to delay it.', actions: ['delay', 'deliver now'] },
    isWon: ({ metrics }) => metrics.decisions === 0,
  },
  {
    // oxlint-disable-next-line vocabulary/no-retired-words -- an address
    name: 'liars',
    title: 'Break agreement with f + 1 Byzantine nodes',
    task: 'Four PBFT replicas tolerate one Byzantine fault. Make two honest replicas commit different requests.',
    hint: 'Pick the primary, make it Byzantine, and choose “equivocates”. It needs one accomplice who does the same.',
    moral:
      'Two quorums of three share two replicas. If both are Byzantine, no honest replica connects the quorums.',
    scenario:
      'protocol=pbft&nodes=4&network=wan&seed=1&clients=2&reads=0&think-time=250ms&for=4s&allow-excess-faults',
    startSeconds: 0.5,
    moves: /^(byzantine=|intervene=(?!disk))/,
    isWon: (report) => breaks(report, 'committed certificates agree'),
  },
  {
    name: 'double-spend',
    title: 'Double spend with 30% of the hash power',
    task: 'Node 0 mines in secret. Help it undo a payment that has three confirmations. You may partition the network or give the run a new random seed.',
    hint: 'The curve under the blocks gives the attacker’s odds. Press “new random seed” until the attack succeeds.',
    moral:
      'A minority can win by chance, and more easily if a partition divides the honest miners. More confirmations make that less likely, but never impossible.',
    scenario:
      'protocol=nakamoto&nodes=4&network=lan&seed=3&byzantine=0=double-spend&hash-power=30,30,20,20&param=attackConfirmations=3&param=confirmations=3&workload=payments&clients=4&until=30',
    startSeconds: 40,
    moves: /^intervene=(reseed|partition|isolate|heal)/,
    offer: {
      prompt: 'Select a node, or',
      actions: ['new random seed', 'partition', 'isolate', 'heal the network'],
    },
    isWon: (report) => breaks(report, 'no double spend among final payments'),
  },
]

/** Whether a property was violated, even if the run exceeds the protocol's assumptions. */
function breaks({ properties }: RunReport, property: string): boolean {
  return properties.some(({ name, witness }) => name === property && witness)
}

/** The status of an attempt. */
export function judged(
  challenge: Challenge,
  settings: readonly SettingText[],
  report: RunReport,
): 'won' | 'open' | 'foul' {
  const given = settingsOf(challenge.scenario)
  const isFair =
    fragmentOf(settings.slice(0, given.length)) === fragmentOf(given) &&
    settings.slice(given.length).every((move) => challenge.moves.test(move.join('=')))
  if (!isFair) return 'foul'
  return challenge.isWon(report) ? 'won' : 'open'
}
