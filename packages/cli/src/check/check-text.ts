import { styleText } from 'node:util'
import { listText } from '@quorate/core/captions/caption-text'
import { formatInteger, pluralize, wallTime } from '@quorate/core/experiments'
import { statusOf } from '@quorate/core/model/verdict'
import type { CheckWorld } from '@quorate/core/model-checker'
import { canProve, certaintyText } from '@quorate/engines/check/certainty-text'
import type { FoundCounterexample } from '@quorate/engines/check/check-counterexample'
import type { CheckReport, SkippedWorld } from '@quorate/engines/check/check-report'
import type { CheckSubject } from '@quorate/engines/check/check-subject'
import type { CheckedProperty, CheckedWorldReport } from '@quorate/engines/check/world-report'
import { worldText } from '@quorate/engines/check/world-text'
import { columnsOf, labelled, wrapped } from '@quorate/engines/output/text-layout'
import { styledAs, verdictWords } from '@quorate/engines/output/verdict-style'
import { linesNeverRunText } from '@quorate/engines/user-files/lines-never-run'
import { transactionNotes } from '../output/transaction-notes.ts'
import { explanationText } from '../run/explanation-text.ts'
import { checkAnswer } from './check-answer.ts'
import { foundText } from './found-text.ts'
import { parameterLines } from './parameters-text.ts'
import { simulationLines } from './simulations-text.ts'
import { stallLines } from './stall-text.ts'

/**
 * An exploration, for a person to read: the explanation of a violation, or else the answer, each world and the properties.
 * @param typed the words of the command that was run
 */
export function checkText(
  report: CheckReport,
  subject: CheckSubject,
  found: FoundCounterexample | undefined,
  typed: readonly string[],
  columns = columnsOf(process.stdout),
): string {
  const properties = report.properties.filter(
    ({ kind }) => kind !== 'sometimes' || !subject.protocol,
  )
  const isStall = properties.some(
    ({ kind, held, undecided }) => kind === 'liveness' && !held && !undecided,
  )
  // After a violation, what the other searches had seen until then is of no interest.
  const paragraphs = found?.explanation
    ? [
        [explanationText(found.explanation, { columns }).trimEnd()],
        remarkLines(report, columns),
        [
          ...wrapped(foundText(report, subject), columns),
          ...(isStall && found.replay.kind === 'counterexample'
            ? wrapped(fairRunText, columns)
            : []),
        ],
        stallLines(report, subject, typed, columns),
      ]
    : [
        answerLines(report, subject, columns),
        remarkLines(report, columns),
        searchLines(report, subject, columns),
        [
          ...report.worlds.flatMap((world) => worldLines(world, subject, columns)),
          ...report.skipped.flatMap((world) => skippedLines(world, columns)),
        ],
        simulationLines(report, columns),
        deepSearchLines(report, columns),
        properties.map((property) => propertyLine(property, report, columns)),
        livenessClaimLines(report, columns),
        evidenceLines(report, columns),
        parameterLines(report, columns),
        leftOutLines(report, columns),
      ]
  const printed = paragraphs.filter((lines) => lines.length > 0)
  return `${printed.map((lines) => lines.join('\n')).join('\n\n')}\n`
}

function answerLines(report: CheckReport, subject: CheckSubject, columns: number): string[] {
  const { verdict } = report
  const word = verdictWords[verdict]
  const doubts = doubtsAbout(report)
  const doubt = doubts.length > 0 ? `, but ${doubts.join(', and ')}` : ''
  const [answer, ...further] = checkAnswer(report, subject)
  const notes = transactionNotes(report.simulations?.transactions)
  const [first = '', ...more] = [`${word}${doubt}: ${answer}`, ...further, ...notes].flatMap(
    (sentence) => wrapped(sentence, columns - 2),
  )
  return [styledAs(verdict, word) + first.slice(word.length), ...more.map((line) => `  ${line}`)]
}

/** What the headline must add to the verdict's word. */
function doubtsAbout(report: CheckReport): string[] {
  const { verdict, remarks, untriedFaults, linesNeverRun = {}, properties, deepSearch } = report
  if (verdict === 'violated') return []
  const neverRun = Object.values(linesNeverRun).flat().length
  const ofLines = neverRun > 0 ? [`${pluralize(neverRun, 'line')} never ran`] : []
  if (verdict !== 'held') return ofLines
  const isLeftOpen = !deepSearch && properties.some(({ undecidedIn }) => undecidedIn)
  const { runs = 0, onPurpose = 0 } = report.simulations?.refused ?? {}
  const refused = runs - onPurpose
  return [
    ...(refused > 0 ? [`${pluralize(refused, 'simulation')} could not start`] : []),
    ...(isLeftOpen ? ['a goal was decided in only some worlds'] : []),
    ...(untriedFaults ? [`no search tried ${listText(untriedFaults, 'or')}`] : []),
    ...(remarks ? ['the specification may be mistaken'] : ofLines),
  ]
}

function remarkLines({ remarks }: CheckReport, columns: number): string[] {
  if (!remarks) return []
  return [
    styleText('bold', 'Remarks on the specification'),
    ...remarks.map(({ message }) => labelled('-', 2, message, columns)),
  ]
}

/** What was checked, and the totals of all worlds, including those that are not listed. */
function searchLines(report: CheckReport, subject: CheckSubject, columns: number): string[] {
  const { uniqueStates, generatedStates, seconds, statesPerSecond, worlds, simulations } = report
  const inAll = worlds.length > 1 ? ` in ${worlds.length} worlds` : ''
  const figures = `${pluralize(uniqueStates, 'state')}${inAll}, ${pluralize(generatedStates, 'transition')}, ${wallTime(seconds)}, ${formatInteger(statesPerSecond)} states per second`
  return [
    `${styleText('bold', report.subject)}  ${subject.title}${simulations ? '' : `, ${report.search}`}`,
    ...(uniqueStates === 0 || simulations?.failure ? [] : wrapped(figures, columns)),
  ]
}

function skippedLines({ name, because }: SkippedWorld, columns: number): string[] {
  return [
    `${styledAs('inconclusive', '-')} ${styleText('bold', name)}`,
    labelled('', 2, `skipped: ${because}`, columns),
  ]
}

function deepSearchLines({ deepSearch }: CheckReport, columns: number): string[] {
  if (!deepSearch) return []
  const { runs, depth, steps, seed, seconds, worlds, healedStates } = deepSearch
  const healed =
    healedStates === 0 ? '' : `; the network was healed in ${pluralize(healedStates, 'state')}`
  return [
    `${styleText('bold', 'Deep search')} (it finds bugs, but proves nothing)`,
    labelled(
      '',
      2,
      `${pluralize(runs, 'run')} of up to ${pluralize(depth, 'event')}, ${pluralize(steps, 'step')} from seed ${seed}, ${wallTime(seconds)}${healed}`,
      columns,
    ),
    labelled('', 2, `in: ${worlds.join('; ')}`, columns),
  ]
}

function evidenceLines(report: CheckReport, columns: number): string[] {
  const { evidence, draws = [], linesNeverRun = {} } = report
  const namesOf = (reached: boolean) =>
    evidence.filter((one) => one.reached === reached).map(({ name }) => name)
  const rows = [
    ['reached', namesOf(true)],
    ['not reached', namesOf(false)],
    [
      'random()',
      draws.length > 8 ? [`${draws.length} values from ${draws[0]} to ${draws.at(-1)}`] : draws,
    ],
    ['never ran', linesNeverRunText(linesNeverRun)],
  ] as const
  const lines = rows
    .filter(([, items]) => items.length > 0)
    .map(([label, items]) => labelled(label, 13, items.join('; '), columns))
  return lines.length === 0 ? [] : [styleText('bold', 'Evidence'), ...lines]
}

function leftOutLines(
  { leftOut, skipped, deepSearch }: CheckReport,

  columns: number,
): string[] {
  if (!leftOut) return []
  const items = [...leftOut, ...skipped.map(({ name }) => `the skipped world ‘${name}’`)]
  return [
    styleText(
      'bold',
      deepSearch ? 'Not covered by the exhaustive search' : 'Not covered by this verdict',
    ),
    ...items.map((item) => labelled('-', 2, item, columns)),
  ]
}

function worldLines(world: CheckedWorldReport, subject: CheckSubject, columns: number): string[] {
  const planned = subject.worlds.find(({ name }) => name === world.name)
  const what =
    planned?.what ??
    (subject.protocol ? worldText(subject.protocol, world.world as CheckWorld) : '')
  const name = styleText('bold', world.name)
  const isSample = world.sampled && world.verdict !== 'violated'
  const word = verdictWords[world.verdict].slice(0, 1)
  const mark = styledAs(world.verdict, word)
  // The deep search is timed as a whole.
  const isDeep = world.certainty.kind === 'sampled' && !world.sampled
  const time = isDeep ? '' : `, ${wallTime(world.seconds)}`
  const figures = `${pluralize(world.uniqueStates, 'state')} in up to ${pluralize(world.depth, 'event')}${time}${world.complete ? '' : ', incomplete'}${world.expectedStates === undefined ? '' : `; the published count is ${formatInteger(world.expectedStates)}${world.symmetry ? ' states, without symmetry' : ''}`}`
  // A search that proves nothing says so in its verdict.
  const sure = canProve(world.certainty) ? certaintyText(world.certainty) : undefined
  return [
    `${mark} ${world.counterexample ? `found in the world ‘${name}’` : name}`,
    labelled('', 2, what, columns),
    labelled('', 2, figures, columns),
    ...(world.complete && world.verdict === 'inconclusive'
      ? [labelled('', 2, world.because ?? '', columns)]
      : []),
    ...(sure === undefined ? [] : [labelled('', 2, sure, columns)]),
    ...(isSample
      ? [
          labelled(
            '',
            2,
            `large, so only sampled: ${certaintyText(world.certainty) ?? 'breadth-first, up to a fixed amount of work'}; --world ${planned?.number} searches it in full`,
            columns,
          ),
        ]
      : []),
    ...(world.symmetry ? [labelled('', 2, orbitsText(world.symmetry.group), columns)] : []),
    ...(world.reduction ? [labelled('', 2, reducedText, columns)] : []),
    ...livenessLines(world, columns),
  ]
}

const reducedText =
  'partial-order reduction skipped interleavings that affect no output; state invariants were not checked'

function orbitsText(group: number): string {
  return `each stands for up to ${formatInteger(group)} symmetric states`
}

const fairRunText =
  'A fair run has no further faults: messages arrive, timers fire in turn, and clients retry. Crashed nodes restart, except those that the protocol must do without.'

/** What the model checker has proved about the goals; printed once for all worlds. */
function livenessClaimLines({ worlds }: CheckReport, columns: number): string[] {
  const { assumption } = worlds.find(({ liveness }) => liveness?.verdict === 'held')?.liveness ?? {}
  return assumption
    ? wrapped(`For a goal, the model checker shows that ${assumption}.`, columns)
    : []
}

/**
 * Details for a world in which the goal stays reachable: runs that the bounds cut off, and schedules
 * that avoid it.
 */
function livenessLines({ liveness }: CheckedWorldReport, columns: number): string[] {
  if (liveness?.verdict !== 'held') return []
  const { detours, deadEnds } = liveness
  const sentences = [
    ...(deadEnds.count === 0
      ? []
      : [
          `the bounds cut ${pluralize(deadEnds.count, 'run')} off before the goal; continued fairly, each reaches it in at most ${pluralize(deadEnds.longestContinuation, 'step')} more`,
        ]),
    ...(detours.example === undefined
      ? []
      : [
          `a schedule can avoid the goal for ever: after ${pluralize(detours.example.path.length, 'event')}, the same ${pluralize(detours.example.cycle.length, 'event')} again and again`,
        ]),
  ]
  return sentences.map((sentence) => labelled('', 2, sentence, columns))
}

/** The width of the column with the names of properties. */
const nameColumns = 34

function propertyLine(
  property: CheckedProperty,
  { complete, remarks = [] }: CheckReport,

  columns: number,
): string {
  const { kind, held, undecided, searched, simulated, steps, examined, bounds, undecidedIn } =
    property
  const { name } = property
  const status = statusOf({
    violation: held || undecided ? undefined : name,
    undecided: undecided && name,
    examined: examined ?? { count: 1 },
  })
  const mark = status === 'not exercised' ? '–' : styledAs(status, verdictWords[status].slice(0, 1))
  const after = steps === undefined ? '' : ` after ${pluralize(steps, 'event')}`
  const within = bounds === undefined ? '' : `, in worlds of at most ${bounds}`
  const except = undecidedIn
    ? `; the model checker could not decide it in ‘${undecidedIn.join('’, ‘')}’`
    : ''
  const inWorlds = {
    safety: held
      ? complete && !searched
        ? `always${within}`
        : 'in all visited states'
      : `broken${after}`,
    liveness: held
      ? searched
        ? 'in the deep search'
        : `reachable from every state${within}`
      : undecided
        ? 'not decided'
        : 'not reachable from some state',
    sometimes: held ? `possible${after}` : undecided ? 'not seen so far' : 'never seen',
  }[kind]
  const result = simulated ? (held ? 'in the simulations' : 'broken in a simulation') : inWorlds
  const finding =
    status === 'not exercised'
      ? `${status}: ${examined?.text}`
      : held && examined
        ? `${result} (${examined.text})`
        : result
  const hasRemark = remarks.some((one) => one.property === property.name)
  const said = `${finding}${except}${hasRemark ? ', but see the remarks above' : ''}`
  const [first = '', ...more] = wrapped(name, columns - 2)
  if (name.length < nameColumns) return `${mark} ${labelled(name, nameColumns, said, columns - 2)}`
  return [`${mark} ${first}`, ...more.map((line) => `  ${line}`), `  ${said}`].join('\n')
}
