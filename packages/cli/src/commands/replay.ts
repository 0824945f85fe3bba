import { unreadableFile } from '@quorate/jobs/input/text-file'
import { looksLikeCounterexample } from '@quorate/model-checker/counterexample/counterexample'
import { decodeText } from '@quorate/operating-system/decode-text'
import { pluralize } from '@quorate/primitives/quantity'
import { shellWord } from '@quorate/primitives/shell-word'
import { UsageError, withUsageErrors } from '@quorate/primitives/usage-error'
import { maxOf } from '@quorate/protocol-api'
import { rolesOfNodes } from '@quorate/protocol-api/system-model/role-assignment'
import { columnsOf } from '@quorate/reports/output/text-layout'
import { causalOrderOf } from '@quorate/simulator/causality'
import { type RecordedRun, readTraceFile, type TraceSource } from '@quorate/simulator/experiments'
import { explainUnshrunk } from '@quorate/simulator/run/explained-run'
import { toVerdict } from '@quorate/simulator/run/run-to-end'
import type { Command } from 'commander'
import { showCounterexample } from '../counterexample/replay-counterexample.ts'
import {
  shownEvents,
  showRunDiagram,
  type TraceDiagramFlags,
  wantsDiagram,
} from '../counterexample/trace-diagram.ts'
import { exitCodeOf, exitCodes } from '../exit-codes.ts'
import { jsonText } from '../output/json-text.ts'
import { untilInterrupted } from '../process/terminal-job.ts'
import { loadNamedProtocols } from '../protocol-arguments/named-protocols.ts'
import {
  concurrencyOf,
  concurrencyText,
  orderOf,
  orderText,
  pastOf,
  pastText,
} from '../run/causality.ts'
import { writeEvents, writeEventsAsJson } from '../run/event-text.ts'
import { explanationText } from '../run/explanation-text.ts'
import { momentOf, momentText } from '../run/moment.ts'
import { partUpTo, replayed, wholeOf } from '../run/recorded-run.ts'
import { runText, violatedRunText } from '../run/run-text.ts'
import { openSource } from '../run/trace-input.ts'

interface ReplayFlags extends TraceDiagramFlags {
  readonly to?: string
  readonly events?: string
  readonly order?: string
  readonly concurrency?: boolean
}

export function addReplay(program: Command): void {
  program
    .command('replay')
    .argument('<file>', 'a file written by quorate run --trace or quorate check --trace')
    .option('--to <event>', 'show the state of every node after this many events or steps')
    .option('--events <from-to>', 'list the recorded events in a range, such as 0-40')
    .option('--past <event>', 'list the causal past of an event')
    .option(
      '--order <a,b>',
      'say whether one event happened before, after or concurrently with another',
    )
    .option(
      '--concurrency',
      'count the pairs of steps that are ordered, and those that are concurrent',
    )
    .option(
      '--diagram [from-to]',
      'draw a message diagram of these events (default: the events that led to the violation)',
    )
    .option('--svg <file>', 'write the diagram as SVG')
    .option('--html <file>', 'write the explanation and the diagram as an HTML page')
    .option('--ascii', 'draw with ASCII characters only')
    .option('--json', 'print the result as JSON')
    .addHelpText(
      'after',
      `
A violation is explained as by the command that found it. --diagram also draws
the steps that the explanation folds away.

For a recorded run, the exit codes are those of quorate run. The code is also 1
if the replay differs from the recording. For a counterexample, the code is 1 if
the replay violates the property again, and 2 if it does not.

Examples:
  quorate run raft --chaos --seed 7 --trace run.trace
  quorate replay run.trace
  quorate replay run.trace --events 100-140
  quorate replay run.trace --to 140
  quorate replay run.trace --past 140
  quorate replay run.trace --order 100,140
  quorate replay run.trace --diagram 100-140
  quorate replay run.trace --past 140 --html past.html
  quorate check raft+two-votes-in-a-term --trace found.json
  quorate replay found.json --html found.html`,
    )
    .action(async (path: string, flags: ReplayFlags) => {
      const source = open(path)
      const text = textOf(source, path)
      process.exitCode = looksLikeCounterexample(text)
        ? await counterexample(path, text, flags)
        : await replay(path, traceIn(source, path), flags)
    })
}

function open(path: string): TraceSource {
  try {
    return openSource(path)
  } catch (error) {
    throw unreadableFile(path, error)
  }
}

/** The text of a file that begins like JSON; empty for others. */
function textOf(source: TraceSource, path: string): string {
  const start = Buffer.from(source.read(0, Math.min(64, source.length)))
  if (!/^\s*\{/.test(start.toString('latin1'))) return ''
  return withUsageErrors(() => decodeText(source.read(0, source.length), path))
}

function counterexample(path: string, text: string, flags: ReplayFlags): Promise<number> {
  for (const mode of ['events', 'past', 'order', 'concurrency'] as const) {
    if (flags[mode] !== undefined)
      throw new UsageError(
        `--${mode}: a counterexample has steps, and no events: use --diagram to see every step`,
      )
  }
  if (typeof flags.diagram === 'string')
    throw new UsageError(
      `--diagram '${flags.diagram}': a counterexample has no range of events: use --to STEP to stop early`,
    )
  return showCounterexample(path, text, flags)
}

function traceIn(source: TraceSource, path: string): RecordedRun {
  try {
    return readTraceFile(source)
  } catch (error) {
    throw new UsageError(`${path}: ${error instanceof Error ? error.message : String(error)}`)
  }
}

async function replay(path: string, recorded: RecordedRun, flags: ReplayFlags): Promise<number> {
  const modes = (['to', 'events', 'past', 'order', 'concurrency', 'diagram'] as const).filter(
    (mode) => flags[mode] !== undefined,
  )
  if (modes.length > 1)
    throw new UsageError(
      `${modes.map((mode) => `--${mode}`).join(' and ')} cannot be used together`,
    )
  await loadNamedProtocols([recorded.scenario.protocol])
  if (wantsDiagram(flags) && modes.every((mode) => mode === 'past' || mode === 'diagram'))
    return diagram(recorded, flags)
  if (flags.svg !== undefined || flags.html !== undefined)
    throw new UsageError(`--${modes[0]} has no diagram: leave out --svg and --html`)
  if (flags.events !== undefined) return listEvents(recorded, flags.events, flags.json ?? false)
  if (modes.some((mode) => mode !== 'to')) return causality(recorded, flags)
  return flags.to === undefined
    ? replayAll(path, recorded, flags)
    : moment(recorded, flags.to, flags)
}

async function replayAll(path: string, recorded: RecordedRun, flags: ReplayFlags): Promise<number> {
  const run = await replayed(recorded, wholeOf(recorded))
  if (typeof run === 'number') return run
  const { experiment } = run
  const { wallSeconds, interrupted } = await untilInterrupted((job) =>
    toVerdict(experiment, run, job),
  )
  const report = experiment.report(wallSeconds)
  const same = `  ${pluralize(experiment.world.trace.length, 'event')}, the same as recorded\n`
  const explanation =
    report.verdict === 'violated' && !interrupted
      ? explainUnshrunk(experiment, `quorate replay ${shellWord(path)}`)
      : undefined
  const text = explanation
    ? `${explanationText(explanation, { ascii: flags.ascii ?? false })}\n${violatedRunText(report, experiment)}`
    : runText(report, experiment)
  process.stdout.write(flags.json ? jsonText({ ...report, explanation }) : text + same)
  return interrupted ? exitCodes.interrupted : exitCodeOf(report)
}

/** Shows every node as it was after the first `to` events. */
async function moment(recorded: RecordedRun, to: string, flags: ReplayFlags): Promise<number> {
  const run = await replayed(recorded, { events: eventCount(to, recorded), toEnd: false })
  if (typeof run === 'number') return run
  const document = momentOf(run.experiment)
  const { protocol, nodes } = run.experiment.plan
  process.stdout.write(
    flags.json
      ? jsonText(document)
      : momentText(document, rolesOfNodes(protocol, nodes), columnsOf(process.stdout)),
  )
  return run.interrupted ? exitCodes.interrupted : exitCodes.held
}

async function listEvents(recorded: RecordedRun, range: string, asJson: boolean): Promise<number> {
  const match = /^(\d+)-(\d+)$/.exec(range)
  const first = Number(match?.[1])
  const last = Math.min(Number(match?.[2]), recorded.events - 1)
  if (!match || first > Number(match[2]))
    throw new UsageError(`--events '${range}': expected a value like 100-140`)
  if (first >= recorded.events)
    throw new UsageError(`--events '${range}': the trace has ${eventsOf(recorded)}`)
  await (asJson ? writeEventsAsJson(recorded, first, last) : writeEvents(recorded, first, last))
  return exitCodes.held
}

/** Draws a message diagram, after replaying as much of the run as it needs. */
async function diagram(recorded: RecordedRun, flags: ReplayFlags): Promise<number> {
  if (flags.past !== undefined) parseEvent('--past', flags.past, recorded)
  return showRunDiagram(recorded, shownEvents(flags, recorded), flags)
}

/** Answers --past, --order or --concurrency, after replaying as much of the run as that needs. */
async function causality(recorded: RecordedRun, flags: ReplayFlags): Promise<number> {
  const past = flags.past === undefined ? undefined : parseEvent('--past', flags.past, recorded)
  const pair = flags.order === undefined ? undefined : parseEventPair(flags.order, recorded)
  const last = past ?? (pair ? maxOf(pair) : recorded.events - 1)
  const run = await replayed(recorded, partUpTo(last, recorded), { recordCauses: true })
  if (typeof run === 'number') return run
  if (run.interrupted) return exitCodes.interrupted
  const { experiment } = run
  const order = causalOrderOf(experiment.world)
  if (past !== undefined) {
    const document = pastOf(experiment, order, past)
    process.stdout.write(flags.json ? jsonText(document) : pastText(document, experiment))
  } else if (pair) {
    const document = orderOf(experiment, order, pair)
    process.stdout.write(flags.json ? jsonText(document) : orderText(document, experiment))
  } else {
    const document = concurrencyOf(experiment, order)
    process.stdout.write(flags.json ? jsonText(document) : concurrencyText(document))
  }
  return exitCodes.held
}

function parseEventPair(text: string, recorded: RecordedRun): readonly [number, number] {
  const [, a, b] = /^(\d+),(\d+)$/.exec(text) ?? []
  if (a === undefined || b === undefined)
    throw new UsageError(`--order '${text}': expected a value like 100,140`)
  return [parseEvent('--order', a, recorded), parseEvent('--order', b, recorded)]
}

/**
 * The number of an event. Faults are rejected: they are external events, so they are causally related to
 * nothing.
 */
function parseEvent(flag: string, text: string, recorded: RecordedRun): number {
  const event = Number(text)
  if (!/^\d+$/.test(text) || event >= recorded.events)
    throw new UsageError(`${flag} '${text}': the trace has ${eventsOf(recorded)}`)
  if (recorded.at(event).kind === 'fault')
    throw new UsageError(
      `${flag} '${text}': event ${event} is a fault, which comes from outside and is ordered with nothing: give a step of a node`,
    )
  return event
}

function eventCount(text: string, recorded: RecordedRun): number {
  const event = Number(text)
  if (!/^\d+$/.test(text) || event > recorded.events)
    throw new UsageError(`--to '${text}': the trace has ${eventsOf(recorded)}`)
  return event
}

function eventsOf({ events }: RecordedRun): string {
  if (events === 0) return 'no events'
  return events === 1 ? 'event 0 alone' : `the events 0 to ${events - 1}`
}
