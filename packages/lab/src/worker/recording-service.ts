import { planOf } from '@quorate/simulator/experiments'
import { errorText } from '../error-text.ts'
import { scenarioOf } from '../scenario-address.ts'
import { textOf } from '../setting-texts.ts'
import { loadAnyProtocol } from './load-any-protocol.ts'
import type { RunUpdate, WindowRequest, WorkerMessage } from './messages.ts'
import { RecordingJob } from './recording-job.ts'

/**
 * Handles the page's requests for recordings. The simulator and the protocols run unchanged, so a run has
 * the same trace hash as on the command line.
 */
export class RecordingService {
  /** Only the latest request matters. */
  private request: WindowRequest | undefined
  private run = 0
  private job: RecordingJob | undefined
  private isWorking = false

  async take(request: WindowRequest): Promise<void> {
    this.request = request
    if (this.isWorking) return
    this.isWorking = true
    while (this.request || this.job?.hasWork) {
      try {
        await this.slice()
      } catch (error) {
        this.job = undefined
        this.send({ kind: 'refused', message: errorText(error) })
      }
      await requestsHandled()
    }
    this.isWorking = false
  }

  private async slice(): Promise<void> {
    if (this.request) await this.switchTo(this.request)
    await this.job?.slice()
    if (this.job?.hasWork === false) this.send({ kind: 'recorded' })
  }

  private async switchTo(request: WindowRequest): Promise<void> {
    const { run, settings, atMicros, maxBytes } = request
    this.request = undefined
    if (run !== this.run || !this.job) {
      this.run = run
      const protocol = textOf(settings, 'protocol')
      if (protocol !== undefined) await loadAnyProtocol(protocol)
      this.job = new RecordingJob(planOf(scenarioOf(settings)), maxBytes, (update) =>
        this.send(update),
      )
    }
    this.job.wantedMicros = atMicros
  }

  private send(update: RunUpdate): void {
    const transfer = update.kind === 'compressed' ? update.windows.map(({ bytes }) => bytes) : []
    self.postMessage({ ...update, run: this.run } satisfies WorkerMessage, { transfer })
  }
}

const channel = new MessageChannel()

/** Yields to the event loop, so that new requests are received. A timer would wait 4 ms each time. */
function requestsHandled(): Promise<unknown> {
  return new Promise((resolve) => {
    channel.port1.onmessage = resolve
    channel.port2.postMessage(null)
  })
}
