// A timeout of 1.5Δ covers one message, but not a request and its reply.
import { defineProtocol } from 'quorate'
import { declaration, PerfectDetector } from './perfect-detector.ts'

class ShortTimeout extends PerfectDetector {
  override timeoutMicros() {
    return 1_500 * this.parameters.boundMs
  }
}

export default defineProtocol({
  ...declaration,
  name: 'detector-short-timeout',
  node: ShortTimeout,
})
