import { Recorder, type Recording } from '@quorate/lab-recorder'
import type { Micros, NodeId } from '@quorate/protocol-api'
import { planOf } from '@quorate/simulator/experiments'
import { chainAt } from '../../families/chain/chain-at.ts'
import { latestAt } from '../../families/playback.ts'
import { scenarioOf, settingsOf } from '../../scenario-address.ts'
import type { RunFigure } from '../figure.ts'

/** Long enough for a block to cross a local network. */
const lanMicros = 5_000

/** The state of a run at one time. */
export class Moment {
  readonly recording: Recording
  readonly micros: Micros

  constructor(recording: Recording, micros: Micros) {
    this.recording = recording
    this.micros = micros
  }

  get nodes(): NodeId[] {
    return Array.from({ length: this.recording.nodes }, (_, node) => node)
  }

  summary(node: NodeId) {
    return latestAt(this.recording.nodeStates[node] ?? [], this.micros)?.summary
  }

  /** One character per node: the first of the value that it has decided, or a dot. */
  get decisions(): string {
    const decided = (node: NodeId) =>
      this.recording.nodeStates[node]?.find(
        ({ atMicros, summary }) => atMicros <= this.micros && summary?.status === 'decided',
      )?.summary?.value
    return this.nodes.map((node) => decided(node)?.[0] ?? '.').join('')
  }

  /** The messages of one kind that have been sent so far. */
  sent(kind: string) {
    return this.recording.messages.filter(
      (message) => message.kind === kind && message.sentMicros <= this.micros,
    )
  }

  /** The top of the block tree once a new block has spread, as lines such as `6 by 1: fork`. */
  blocks(heights: number): string[] {
    return (chainAt(this.recording, this.micros + lanMicros, heights)?.blocks ?? [])
      .filter(({ height }) => height > 0)
      .map(({ height, miner, state }) => `${height} by ${miner}: ${state}`)
  }

  get violated(): string[] {
    return this.recording.verdicts
      .filter(({ status, atMicros }) => status === 'violated' && atMicros <= this.micros)
      .map(({ property }) => property)
  }
}

/** The end of the run of a lab address, however long it is. */
export function endOf(address: string): Moment {
  const recorder = new Recorder(planOf(scenarioOf(settingsOf(address))), {
    eventsInWindow: Number.POSITIVE_INFINITY,
  })
  recorder.advance(Number.POSITIVE_INFINITY)
  return new Moment(recorder.takeWindow(), Number.POSITIVE_INFINITY)
}

/** Runs a scene. The result gives the moment at which its narration says some words, or else its last moment. */
export function momentsOf({ scenes }: RunFigure, index = 0): (words?: string) => Moment {
  const scene = scenes[index]
  if (!scene) throw new RangeError(`the figure has no scene ${index}`)
  const { recording } = endOf(scene.scenario)
  return (words) => {
    const seconds =
      words === undefined
        ? scene.toSeconds
        : scene.narration.find(([, text]) => text.includes(words))?.[0]
    if (seconds === undefined) throw new RangeError(`no line of the narration has '${words}'`)
    return new Moment(recording, Math.round(seconds * 1e6))
  }
}
