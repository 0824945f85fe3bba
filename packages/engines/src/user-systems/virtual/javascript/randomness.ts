import type { SeededRandom } from '../lockstep/seeded-random.ts'

const crypto = process.getBuiltinModule('node:crypto')

type Bytes = ArrayBuffer | ArrayBufferView

/** Above the highest process id of Linux, so that no real process has it. */
const minProcessId = 2 ** 22 + 1

export function drawProcessId(random: SeededRandom): number {
  return minProcessId + Math.floor(random.next() * 2 ** 30)
}

/** Makes `Math.random`, the random functions of `node:crypto` and `process.pid` follow the seed. */
export function replaceRandomness(current: () => { random: SeededRandom; pid: number }): void {
  const below = (bound: number): number => Math.floor(current().random.next() * bound)
  const randomFillSync = <T extends Bytes>(target: T, offset = 0, size?: number): T => {
    const unit = (target as Partial<Uint8Array>).BYTES_PER_ELEMENT ?? 1
    const end = size === undefined ? undefined : (offset + size) * unit
    current().random.fill(bytesOf(target).subarray(offset * unit, end))
    return target
  }
  const randomBytes = (size: number): Buffer => randomFillSync(Buffer.alloc(size))
  const randomInt = (first: number, second?: number): number => {
    const [min, max] = second === undefined ? [0, first] : [first, second]
    if (!(max > min)) throw new RangeError('The value of "max" is out of range')
    return min + below(max - min)
  }
  const randomUUID = (): string => {
    const bytes = randomBytes(16)
    bytes[6] = (bytes[6]! & 0x0f) | 0x40
    bytes[8] = (bytes[8]! & 0x3f) | 0x80
    return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
  }

  Math.random = () => current().random.next()
  Object.defineProperty(process, 'pid', { get: () => current().pid })
  Object.assign(crypto, {
    randomBytes: withCallback(randomBytes),
    randomFill: withCallback(randomFillSync),
    randomInt: withCallback(randomInt),
    randomFillSync,
    randomUUID,
  })
  Object.assign(crypto.webcrypto, { getRandomValues: randomFillSync, randomUUID })
}

function bytesOf(target: Bytes): Uint8Array {
  return ArrayBuffer.isView(target)
    ? new Uint8Array(target.buffer, target.byteOffset, target.byteLength)
    : new Uint8Array(target)
}

/** Lets a function also take a callback as its last argument, as those of `node:crypto` do. */
function withCallback(draw: (...args: never[]) => unknown): (...args: unknown[]) => unknown {
  return (...args) => {
    const callback = args.at(-1)
    if (typeof callback !== 'function') return Reflect.apply(draw, undefined, args)
    process.nextTick(callback, null, Reflect.apply(draw, undefined, args.slice(0, -1)))
    return undefined
  }
}
