// A server that keeps one number in a file. The final request is a read, so it cannot show that writes have stopped.
// In the correct variants, a type of request fails often or for good, and the test must not blame the faults for that.

import { existsSync, readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { DefiniteFailure, defineSystem } from 'quorate/system'
import { replaceFile } from './files.ts'
import { chosen, isFixed } from './variant.ts'

type Request =
  | { type: 'get' }
  | { type: 'put'; value: number }
  | { type: 'swap'; expected: number; value: number }
  | { type: 'push' }
  | { type: 'take' }

/** Returns the number after the request, or undefined if the server must refuse the request. */
function apply(value: number, request: Request): number | undefined {
  switch (request.type) {
    case 'get':
      return value
    case 'put':
      return request.value
    case 'swap':
      return value === request.expected ? request.value : undefined
    case 'push':
      return value + 1
    case 'take':
      return value > 0 ? value - 1 : undefined
  }
}

interface Variant {
  readonly initial?: number
  /** Makes a write. `draw(n)` returns a random integer below n. */
  write(draw: (limit: number) => number): Request
  /** The bug: after a restart, every write gets this HTTP status. */
  readonly statusAfterRestart?: number
  /** The bug: the server saves the number only this long after it has replied. */
  readonly saveDelayMs?: number
}

const put: Variant['write'] = (draw) => ({ type: 'put', value: draw(1_000_000) })
const take: Variant['write'] = () => ({ type: 'take' })

const variant = chosen<Variant>({
  'fails-after-restart': { write: put, statusAfterRestart: 500 },
  'refuses-after-restart': { write: put, statusAfterRestart: 409 },
  'loses-write': { write: put, saveDelayMs: 1_000 },
  'sold-out-early': { write: take, initial: 10 },
  // A run has about 80 writes, so the stock lasts in some runs, and ends during the faults in others.
  'sold-out-late': { write: take, initial: 60 },
  'compare-and-set': { write: (draw) => ({ type: 'swap', expected: draw(8), value: draw(8) }) },
  'mostly-empty-queue': { write: (draw) => (draw(10) === 0 ? { type: 'push' } : { type: 'take' }) },
})
const initial = variant.initial ?? 0
const { statusAfterRestart, saveDelayMs }: Partial<Variant> = isFixed ? {} : variant

function serve(port: number): void {
  const hasRestarted = existsSync('value')
  let value = hasRestarted ? Number(readFileSync('value', 'utf8')) : initial
  const save = () => replaceFile('value', String(value))
  // A kill may have left a value that is not durable yet, and no read may see such a value.
  save()
  createServer(({ url = '' }, response) => {
    const request: Request = JSON.parse(decodeURIComponent(url.slice(1)))
    if (request.type !== 'get') {
      if (hasRestarted && statusAfterRestart) return response.writeHead(statusAfterRestart).end()
      const next = apply(value, request)
      if (next === undefined) return response.writeHead(409).end()
      value = next
      if (saveDelayMs) setTimeout(save, saveDelayMs)
      else save()
    }
    return response.end(String(value))
  }).listen(port, '127.0.0.1')
}

export default defineSystem({
  roles: { server: { start: ({ port }) => serve(port) } },
  client({ server }) {
    async function call(request: Request) {
      const path = encodeURIComponent(JSON.stringify(request))
      const response = await fetch(`http://127.0.0.1:${server.port}/${path}`)
      const text = await response.text()
      if (response.status === 409) throw new DefiniteFailure('refused')
      if (!response.ok) throw new Error(`status ${response.status}`)
      return Number(text)
    }
    return {
      get: () => call({ type: 'get' }),
      put: ({ value }: { value: number }) => call({ type: 'put', value }),
      swap: ({ expected, value }: { expected: number; value: number }) =>
        call({ type: 'swap', expected, value }),
      push: () => call({ type: 'push' }),
      take: () => call({ type: 'take' }),
    }
  },
  requests: (random) => () =>
    random.bernoulli(0.6) ? { type: 'get' } : variant.write((limit) => random.below(limit)),
  readOnly: ['get'],
  finalRequests: [{ type: 'get' }],
  model: {
    initial,
    step(value, request) {
      const next = apply(value, request)
      return next === undefined ? undefined : [next, next]
    },
  },
})
