import { planOf } from '@quorate/core/experiments'
import { errorText } from '../error-text.ts'
import { scenarioOf } from '../scenario-address.ts'
import { textOf } from '../setting-texts.ts'
import { Filming } from './filming.ts'
import { loadAnyProtocol } from './load-any-protocol.ts'
import type { FilmAnswer, FilmNews, FilmRequest } from './messages.ts'

/**
 * Handles the page's requests for recordings. The simulator and the protocols run unchanged, so a run has
 * the same trace hash as on the command line.
 */
export class FilmService {
  /** Only the latest request matters. */
  private request: FilmRequest | undefined
  private run = 0
  private filming: Filming | undefined
  private isWorking = false

  async take(request: FilmRequest): Promise<void> {
    this.request = request
    if (this.isWorking) return
    this.isWorking = true
    while (this.request || this.filming?.hasWork) {
      try {
        if (this.request) await this.turnTo(this.request)
        await this.filming?.slice()
      } catch (error) {
        this.filming = undefined
        this.tell({ kind: 'refused', message: errorText(error) })
      }
      await requestsHandled()
    }
    this.isWorking = false
  }

  private async turnTo({ run, settings, atMicros, maxBytes }: FilmRequest): Promise<void> {
    this.request = undefined
    if (run !== this.run || !this.filming) {
      this.run = run
      const protocol = textOf(settings, 'protocol')
      if (protocol !== undefined) await loadAnyProtocol(protocol)
      this.filming = new Filming(planOf(scenarioOf(settings)), maxBytes, (news) => this.tell(news))
    }
    this.filming.wantedMicros = atMicros
  }

  private tell(news: FilmNews): void {
    const transfer = news.kind === 'packed' ? news.windows.map(({ bytes }) => bytes) : []
    self.postMessage({ ...news, run: this.run } satisfies FilmAnswer, { transfer })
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
