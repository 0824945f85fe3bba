import type { SeededRandom } from '../../lockstep/seeded-random.ts'
import type { HarnessLink } from '../harness-link.ts'
import { define, type Real, wrapFunction } from '../wrapping.ts'
import { replaceKeyGeneration } from './key-generation.ts'
import { warnOfUnseededCalls } from './unseeded-calls.ts'

const crypto = process.getBuiltinModule('node:crypto')

interface RandomNode {
  readonly random: SeededRandom
  readonly secondRandom: SeededRandom
  readonly pid: number
  readonly link: HarnessLink
}
type Bytes = ArrayBuffer | ArrayBufferView

/** Above the highest process id of Linux, so that no real process has it. */
const minProcessId = 2 ** 22 + 1

export function drawProcessId(random: SeededRandom): number {
  return minProcessId + Math.floor(random.next() * 2 ** 30)
}

/**
 * Makes `Math.random`, `node:crypto` and `process.pid` follow the seed. Each real function runs first, since it checks
 * the arguments, and its result is then overwritten.
 */
export function replaceRandomness(node: RandomNode): void {
  const { random: first, secondRandom: second, link } = node
  Math.random = () => first.next()
  Object.defineProperty(process, 'pid', { value: node.pid })
  replaceRandomBytes(first, second)
  wrapFunction(crypto, 'randomInt', (real, args) => {
    const callback =
      typeof args[1] === 'function' ? args[1] : args[1] === undefined ? undefined : args[2]
    const bounds = typeof callback === 'function' ? args.slice(0, args.indexOf(callback)) : args
    real(...bounds)
    const [min, max] = (bounds[1] === undefined ? [0, bounds[0]] : bounds) as [number, number]
    const value = min + Math.floor(first.next() * (max - min))
    return typeof callback === 'function' ? process.nextTick(callback, undefined, value) : value
  })
  for (const owner of [crypto, Object.getPrototypeOf(crypto.webcrypto)]) {
    wrapFunction(owner, 'randomUUID', (real, args) => {
      real(...args)
      return uuidOf(4, filled(Buffer.alloc(16), first))
    })
  }
  wrapFunction(crypto, 'randomUUIDv7', (real, args) => {
    real(...args)
    const bytes = filled(Buffer.alloc(16), second)
    bytes.writeUIntBE(Math.floor(link.wallMicros / 1000), 0, 6)
    return uuidOf(7, bytes)
  })
  replaceKeyGeneration(second, link)
  warnOfUnseededCalls(link)
}

function replaceRandomBytes(first: SeededRandom, second: SeededRandom): void {
  const randomBytes = (random: SeededRandom) => (real: Real<Buffer>, args: unknown[]) => {
    const [size, callback] = args
    if (typeof callback !== 'function') return filled(real(...args), random)
    return process.nextTick(callback, null, filled(real(size), random))
  }
  for (const alias of ['pseudoRandomBytes', 'prng', 'rng']) {
    if (!(alias in crypto)) continue
    // Reading an alias may print a deprecation warning.
    define(crypto, alias, crypto.randomBytes)
    wrapFunction(crypto, alias, randomBytes(second))
  }
  wrapFunction(crypto, 'randomBytes', randomBytes(first))

  const realFill = crypto.randomFillSync as Real
  const fill = (args: unknown[]): Bytes => {
    realFill(...args)
    const [target, offset = 0, size] = args as [Bytes, number?, number?]
    const unit = (target as Partial<Uint8Array>).BYTES_PER_ELEMENT ?? 1
    const start = Math.trunc(offset * unit)
    first.fill(
      bytesOf(target).subarray(start, size === undefined ? undefined : start + size * unit),
    )
    return target
  }
  wrapFunction(crypto, 'randomFillSync', (_, args) => fill(args))
  wrapFunction(crypto, 'randomFill', (real, args) => {
    const index = args.findIndex((arg) => typeof arg === 'function')
    if (index < 1 || index > 3) return real(...args)
    return process.nextTick(args[index] as Real, null, fill(args.slice(0, index)))
  })
  wrapFunction<Bytes>(Object.getPrototypeOf(crypto.webcrypto), 'getRandomValues', (real, args) =>
    filled(real(...args), first),
  )
}

function filled<Target extends Bytes>(target: Target, random: SeededRandom): Target {
  random.fill(bytesOf(target))
  return target
}

function bytesOf(target: Bytes): Uint8Array {
  return ArrayBuffer.isView(target)
    ? new Uint8Array(target.buffer, target.byteOffset, target.byteLength)
    : new Uint8Array(target)
}

function uuidOf(version: number, bytes: Buffer): string {
  bytes[6] = (bytes[6]! & 0x0f) | (version << 4)
  bytes[8] = (bytes[8]! & 0x3f) | 0x80
  return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
}
