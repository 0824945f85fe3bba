import type { AdapterLink } from '../adapters/lockstep/remote-node.ts'
import type { StepReport } from '../adapters/lockstep/step-report.ts'
import type { StepInput } from '../index.ts'
import type { CoverageFact } from './coverage-facts.ts'
import type { HostTexts } from './host-texts.ts'

/** The link to a process that records which of its functions run. */
export interface CoveredLink extends AdapterLink {
  /** Asks a process that waits for its next step to report its coverage, and then to end. */
  requestCoverage(): void
}

/** A host answers within milliseconds. This is shorter than the limit of a step, which may have to wait for the answer. */
const maxAnswerMs = 5_000

/** Collects the coverage of all processes of one run. A process reports it when it exits, or before it is killed. */
export class HostCoverage {
  readonly #seed: number
  readonly #texts: HostTexts
  readonly #facts: CoverageFact[][] = []
  /** By host: settles when a process that has been asked for its coverage is gone. */
  readonly #endings = new Map<string, Promise<void>>()

  constructor(seed: number, texts: HostTexts) {
    this.#seed = seed
    this.#texts = texts
  }

  /** Starts a process with `connect`. Closing the link that is returned first gets the coverage of that process. */
  link(
    host: string,
    receive: (report: StepReport) => void,
    connect: (receive: (report: StepReport) => void) => CoveredLink,
  ): AdapterLink {
    let hasBegun = false
    let hasEnded = false
    let hasReported = false
    let isClosed = false
    let onLastReport = () => {}
    const link = connect((report) => {
      for (const script of report.coverage ?? []) this.#facts.push(this.#texts.factsOf(script))
      hasReported ||= report.coverage !== undefined
      hasEnded ||= report.failure !== undefined || report.escape !== undefined
      if (isClosed && (hasReported || hasEnded)) onLastReport()
      receive(report)
    })
    const kill = (isInStep: boolean) => {
      link.close(isInStep)
      if (hasBegun && !hasReported)
        this.#facts.push([{ kind: 'lost host', seed: this.#seed, host }])
    }
    const send = (input: StepInput) => {
      if (isClosed) return
      hasBegun = true
      link.send(input)
    }
    const askAndKill = async () => {
      link.requestCoverage()
      let timer: NodeJS.Timeout | undefined
      await new Promise<void>((resolve) => {
        onLastReport = resolve
        timer = setTimeout(resolve, maxAnswerMs)
      })
      clearTimeout(timer)
      kill(false)
    }
    // The previous process of this host may still have a lock on one of its files.
    const previous = this.#endings.get(host)
    return {
      ...link,
      send: (input) =>
        hasBegun || !previous ? send(input) : void previous.then(() => send(input)),
      close: (isInStep) => {
        isClosed = true
        if (isInStep || !hasBegun || hasEnded) kill(isInStep)
        else this.#endings.set(host, askAndKill())
      },
    }
  }

  /** Call it when the run has closed all its links. */
  async facts(): Promise<CoverageFact[]> {
    await Promise.all(this.#endings.values())
    return this.#facts.flat()
  }
}
