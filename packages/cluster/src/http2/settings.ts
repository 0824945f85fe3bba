import { maxStreams } from './exchange.ts'
import { ConnectionError, maxInt31, maxPayloadBytes, uint32s } from './frames.ts'
import { maxHeaderBytes } from './hpack.ts'

const ids = { push: 2, streams: 3, window: 4, frameSize: 5, headerSize: 6 } as const
const settingBytes = 6

/**
 * The flow-control window of each stream and of the connection. Data is consumed as it arrives, so it only
 * sets the pace.
 */
export const receiveWindowBytes = 4 << 20

const setting = (id: number, value: number) => uint32s(id, value).subarray(2)

export const serverSettings = Buffer.concat([
  setting(ids.streams, maxStreams),
  setting(ids.window, receiveWindowBytes),
  setting(ids.headerSize, maxHeaderBytes),
])

/**
 * Checks a client's settings. Only one of them matters here.
 * @returns SETTINGS_INITIAL_WINDOW_SIZE, if present
 * @throws ConnectionError
 */
export function windowOfSettings(payload: Buffer): number | undefined {
  if (payload.length % settingBytes !== 0)
    throw new ConnectionError('frameSize', 'a setting is cut off')
  let window: number | undefined
  for (let start = 0; start < payload.length; start += settingBytes) {
    const id = payload.readUInt16BE(start)
    const value = payload.readUInt32BE(start + 2)
    const isWrongSize = id === ids.frameSize && (value < maxPayloadBytes || value >= 1 << 24)
    if (isWrongSize || (id === ids.push && value > 1))
      throw new ConnectionError('protocol', `setting ${id} cannot be ${value}`)
    if (id !== ids.window) continue
    if (value > maxInt31) throw new ConnectionError('flowControl', 'the window is too large')
    window = value
  }
  return window
}
