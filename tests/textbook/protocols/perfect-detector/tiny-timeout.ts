// A timeout of 0.001Δ is enough only if messages take almost no time.
import { defineProtocol } from 'quorate'
import { declaration, PerfectDetector } from './perfect-detector.ts'

class TinyTimeout extends PerfectDetector {
  override timeoutMicros() {
    return this.parameters.boundMs
  }
}

export default defineProtocol({ ...declaration, name: 'detector-tiny-timeout', node: TinyTimeout })
