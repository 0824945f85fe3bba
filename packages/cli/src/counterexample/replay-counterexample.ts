import {
  type Counterexample,
  decodeCounterexample,
  replayCounterexample,
} from '@quorate/model-checker'
import type { CounterexampleReplay } from '@quorate/model-checker/counterexample/counterexample-replay'
import { describeReplayedStep, ImpossibleStep } from '@quorate/model-checker/counterexample/replay'
import { pluralize } from '@quorate/primitives/quantity'
import { shellWord } from '@quorate/primitives/shell-word'
import { UsageError, withUsageErrors } from '@quorate/primitives/usage-error'
import { rolesOfNodes } from '@quorate/protocol-api/system-model/role-assignment'
import { explainCounterexample } from '@quorate/protocol-checker/explanation/explain-counterexample'
import { writeDiagram } from '@quorate/reports/pages/diagram-files'
import { diagramOfCounterexample, type MessageDiagram } from 'quorate/diagram'
import { exitCodes } from '../exit-codes.ts'
import { jsonText } from '../output/json-text.ts'
import { loadNamedProtocols } from '../protocol-arguments/named-protocols.ts'
import { explanationText } from '../run/explanation-text.ts'
import { wholeDiagramText, worldName } from './counterexample-text.ts'
import { stepMoment, stepMomentText } from './step-moment.ts'

/** The flags of `quorate replay` that apply to a counterexample. */
export interface CounterexampleFlags {
  readonly to?: string
  readonly diagram?: string | true
  readonly svg?: string
  readonly html?: string
  readonly ascii?: boolean
  readonly json?: boolean
}

/**
 * Replays the steps of a counterexample file, and shows them.
 * @throws UsageError with one line, if the file is not a counterexample or does not replay
 */
export async function showCounterexample(
  path: string,
  text: string,
  flags: CounterexampleFlags,
): Promise<number> {
  const decode = () => withUsageErrors(() => decodeCounterexample(text), `${path}: `)
  // The upgrade of an earlier release's file needs its protocol.
  await loadNamedProtocols([decode().protocol])
  const found = decode()
  const to = flags.to === undefined ? undefined : stepCount(flags.to, found)
  const replayed = withUsageErrors(() => replaySteps(found), `${path}: `)
  if (!replayed.broken) {
    const after = pluralize(found.steps.length, 'step')
    throw new UsageError(`${path}: ${found.property} holds after its ${after}: ${otherwise(found)}`)
  }
  const diagram = diagramOfCounterexample(found, replayed, to)
  const command = `quorate replay ${shellWord(path)}`
  const explanation = { ...explainCounterexample(found, replayed), command }
  writeDiagram(diagram, flags, {
    explanation: to === undefined ? explanation : undefined,
    title: diagram.title,
    lead: `In ${pluralize(found.steps.length, 'step')}: ${replayed.broken.message}.`,
    counts: 'step',
    foot: `Quorate ${found.quorate}; ${worldName(found)}; quorate replay shows it again.`,
  })
  if (to !== undefined) {
    const moment = stepMoment(found, replayed, to)
    const { protocol, nodes } = replayed.options
    const roles = protocol && rolesOfNodes(protocol, nodes)
    process.stdout.write(flags.json ? jsonText(moment) : stepMomentText(moment, roles))
    return exitCodes.held
  }
  const { ascii = false } = flags
  if (flags.json)
    process.stdout.write(jsonText({ ...documentOf(found, replayed, diagram), explanation }))
  else if (flags.diagram)
    process.stdout.write(`${diagram.title}\n${wholeDiagramText(diagram, ascii)}`)
  else process.stdout.write(explanationText(explanation, { ascii }))
  return exitCodes.violated
}

/** If a step cannot happen, another version found the counterexample, or the file was edited. */
function replaySteps(found: Counterexample): CounterexampleReplay {
  try {
    return replayCounterexample(found)
  } catch (error) {
    if (error instanceof ImpossibleStep) {
      throw new RangeError(`${error.message}: ${otherwise(found)}`)
    }
    throw error
  }
}

/** Why the file may not match this program. */
function otherwise({ quorate }: Counterexample): string {
  return `another version found it (${quorate}), or it was changed`
}

/** The output of `quorate replay --json` for a counterexample. */
function documentOf(
  { quorate, protocol, world, property, lasso }: Counterexample,
  { steps, broken }: CounterexampleReplay,
  diagram: MessageDiagram,
): object {
  return {
    schema: 'quorate.counterexample-replay/2',
    quorate,
    protocol,
    world,
    property,
    violated: true,
    message: broken?.message,
    nodes: broken?.nodes,
    ...(lasso === undefined ? {} : { lasso }),
    steps: steps.map((replayed, i) => ({
      number: i + 1,
      step: replayed.step,
      what: describeReplayedStep(replayed),
      sent: replayed.sent,
      ...(replayed.thrown === undefined ? {} : { thrown: replayed.thrown }),
    })),
    diagram,
  }
}

function stepCount(text: string, { steps }: Counterexample): number {
  const step = Number(text)
  if (!/^\d+$/.test(text) || step > steps.length)
    throw new UsageError(
      `--to '${text}': the counterexample has the steps 1 to ${steps.length}, and 0 is the start`,
    )
  return step
}
