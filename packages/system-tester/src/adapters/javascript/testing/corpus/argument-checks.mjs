import crypto from 'node:crypto'
import fs from 'node:fs'
import net from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { errorCodeOf, host } from '../recording.mjs'

/** Calls a function with each argument, and gives the codes of the errors. */
const withEach = (values, call) => () =>
  Promise.all(values.map((value) => errorCodeOf(() => call(value))))

export const deterministic = {
  'AbortSignal.timeout': withEach([10.5, -3, undefined, '1'], (ms) => AbortSignal.timeout(ms)),
  setTimeout: withEach([undefined, 'code'], setTimeout),
  setImmediate: withEach([undefined, 'code'], setImmediate),
  'an awaited timer': withEach([null, { signal: 1 }], (options) => sleep(1, 0, options)),
  randomInt: withEach([7.5, 0, '7', 2 ** 49], (max) => crypto.randomInt(max)),
  randomBytes: withEach([-1, '1', Number.NaN], (size) => crypto.randomBytes(size)),
  getRandomValues: withEach([new Float32Array(1), new Uint8Array(65_537)], (array) =>
    crypto.getRandomValues(array),
  ),
  'process.hrtime': withEach([1, [1]], (earlier) => process.hrtime(earlier)),
  fsyncSync: withEach([-1, 'file', 1_000_000], (fd) => fs.fsyncSync(fd)),
  'net.connect': withEach([-1, 65_536], (port) => net.connect(port, host)),
}
