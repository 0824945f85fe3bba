import { override } from '../bindings.ts'

type OnAck = (isAcknowledged: boolean, durationMs: number, payload?: Buffer) => void

interface NativeSession {
  ping(payload: ArrayBufferView | undefined, onAck: OnAck): boolean
  settings(onAck: OnAck): boolean
}

/** A native session times a PING or SETTINGS frame by the real clock, which is also the default payload of a ping. */
export function replaceRoundTripTimes(prototype: object): void {
  const { ping, settings } = prototype as NativeSession
  const methods: NativeSession = {
    ping(payload, onAck) {
      return ping.call(this, payload ?? BigUint64Array.of(process.hrtime.bigint()), timed(onAck))
    },
    settings(onAck) {
      return settings.call(this, timed(onAck))
    },
  }
  override(prototype, methods)
}

function timed(onAck: OnAck): OnAck {
  const startNanos = process.hrtime.bigint()
  return (isAcknowledged, _, payload) =>
    onAck(isAcknowledged, Number(process.hrtime.bigint() - startNanos) / 1e6, payload)
}
