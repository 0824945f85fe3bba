import { expect, test } from 'vitest'
import { test as testProgram } from '../job/test.ts'
import { smallService } from './testing/small-service.ts'

const name = 'every type of request works again after the faults'
const notExercised = { verdict: 'inconclusive', examined: { count: 0 } }

/**
 * A system whose client runs in the server's process, and has the type `write` beside `ask`.
 * @param write the body of that function
 */
function withWrite(write: string, members = ''): string {
  return smallService({
    start: 'globalThis.isRestart = isRestart',
    members: `clients: 'server',
      client: () => ({ ask() {}, write(request) { ${write} } }),
      requests: (random) => () => ({ type: random.pick(['ask', 'write']), roll: random.below(5) }),
      ${members}`,
  })
}

async function resultOf(system: string, fault = 'kill:0@1s+1s') {
  const { properties } = await testProgram({ system, fault: [fault], seed: 2, shrink: false })
  return properties.find((property) => property.name === name)
}

test.for([
  ['always succeeds', "if (isRestart) throw new Error('broken')"],
  ['succeeds one time in five', "if (isRestart || request.roll > 0) throw new Error('broken')"],
])('a type that %s without faults, and never after a restart, is blamed', async ([, write]) => {
  expect(await resultOf(withWrite(write as string))).toMatchObject({ verdict: 'violated' })
})

test('a type that hangs for longer than the recovery may take is blamed', async () => {
  const system = withWrite('if (isRestart) return new Promise(() => {})', 'timeoutMs: 150_000')
  expect(await resultOf(system)).toMatchObject({ verdict: 'violated' })
})

test('a type that stops working at a certain time gets no tick, and is not blamed', async () => {
  const write = "if (Date.now() > Date.UTC(2030, 0, 1, 0, 0, 10)) throw new Error('closed')"
  expect(await resultOf(withWrite(write))).toMatchObject(notExercised)
})

test('a type is not blamed if the faults have lost the requests that it depends on', async () => {
  const system = smallService({
    members: `clients: 'server',
      client: () => ({
        ask() {},
        open: () => fs.writeFileSync('open', ''),
        write: () => void fs.readFileSync('open'),
      }),
      requests() {
        let count = 0
        return () => ({ type: ++count === 30 ? 'open' : 'write' })
      },`,
  })
  expect(await resultOf(system, 'kill:0@0s+10s')).toMatchObject(notExercised)
})

test('a type is not blamed if it needs a role that may stay down as a whole', async () => {
  const system = smallService({
    members: `roles: { server: { start }, mailer: { start, crashes: 'stop', maxFaulty: 1 } },
      client: ({ servers: [, mailer] }) => ({ ask() {}, mail: () => text(connect(mailer.port, mailer.name)) }),
      requests: (random) => () => ({ type: random.pick(['ask', 'mail']) }),`,
  })
  expect(await resultOf(system, 'kill:mailer@5s')).toMatchObject(notExercised)
})

test('a workload may have only so many requests', async () => {
  const members = `requests() {
    const script = Array(300).fill({ type: 'write' })
    return () => script.pop()
  }`
  expect(await resultOf(withWrite('', members))).toMatchObject({ examined: { count: 1 } })
})
