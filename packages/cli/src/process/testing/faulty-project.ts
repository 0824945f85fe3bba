import { folderWith } from '@quorate/operating-system/testing/folder-with'
import { bundled } from '../../testing/command.ts'

/** What the user's code does wrong. Each is one line of `mistake.mjs`. */
const mistakes = {
  loop: 'for (;;);',
  allocation: 'for (const kept = []; ; ) kept.push(new Array(100).fill(0))',
  'loop of promises': 'void (async () => { for (;;) await null })()',
  'loop of ticks': '(function again(tick) { tick(again, tick) })(process.nextTick)',
  'loop through the host': "for (;;) node.host.cancelTimer('tick')",
  // A system's file may not write while it loads, so another program does.
  'loop that says so': "for (spawnSync('touch', ['spinning']); ; );",
  // These are no mistakes, given a limit that suits them.
  'slow call that says so':
    "if (calls === 1) compute(1), spawnSync('touch', ['computing']), compute(0.5)",
  'slow calls': 'if (calls <= 8) compute(0.4)',
  'blocked call':
    'if (calls === 1) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 3000)',
}

export type Mistake = keyof typeof mistakes

const mistakeLines = [
  "import { spawnSync } from 'node:child_process'",
  "import { isMainThread } from 'node:worker_threads'",
  'let calls = 0',
  // The loop spends about half of its time in the kernel, and the watchdog counts that too.
  'const total = ({ user, system }) => user + system',
  'function compute(seconds) {',
  '  for (const start = process.threadCpuUsage(); total(process.threadCpuUsage(start)) < 1e6 * seconds; );',
  '}',
  'export function mistake(place, node) {',
  '  const { PLACE, MISTAKE, THREAD, AFTER = 0 } = process.env',
  '  if (place !== PLACE || (THREAD && isMainThread) || ++calls <= AFTER) return',
  ...Object.entries(mistakes).map(([name, code]) => `  if (MISTAKE === '${name}') ${code}`),
  '}',
]

/** Such as `mistake.mjs:10`. */
export function locationOf(mistake: Mistake): string {
  return `mistake.mjs:${1 + mistakeLines.findIndex((line) => line.includes(`'${mistake}'`))}`
}

const protocol = (library: string) => `import { defineProtocol, machine, union } from '${library}'
import { mistake } from './mistake.mjs'
class Echo extends machine({
  state: {}, message: union({}), record: union({}), command: union({ ask: {} }), timers: ['tick'], parameters: {},
}) {
  start() { mistake('handler', this); if (process.env.VIOLATES) this.host.setTimer('tick', 1000) }
  timeout() { throw new Error('a bug') }
  propose() {} receive() {} apply() {}
}
const invariants = [{ property: 'nothing happens', broken: () => mistake('invariant') }]
export default defineProtocol({ name: 'echo', family: 'crash', shape: 'none', node: Echo, invariants })
`

const requestsAndProperties = (type: string) => `
  requests: () => () => (mistake('requests'), { type: '${type}', echo: 'x' }),
  properties: { 'all is well': () => (mistake('property'), process.env.VIOLATES && { message: 'it is not' }) },`

/** A folder with a file of each kind. The environment says which mistake they make, and in which place. */
export function faultyProject(): string {
  const fromMistake = "import { mistake } from './mistake.mjs'"
  return folderWith({
    'mistake.mjs': mistakeLines.join('\n'),
    'protocol.mjs': `${protocol('quorate')}mistake('load')`,
    'object.mjs': protocol(bundled('index.js').href),
    'log.mjs': `import { defineProtocol } from 'quorate'
      import { protocolNamed } from 'quorate/protocols'
      ${fromMistake}
      mistake('load')
      const raft = protocolNamed('raft')
      class Mine extends raft.node { start() { mistake('handler', this); super.start() } }
      export default defineProtocol({ ...raft, name: 'mine', node: Mine })`,
    'chain.mjs': `import { defineChain } from 'quorate'
      ${fromMistake}
      export default defineChain({ name: 'mine', difficulty: (parent) => (mistake('rule'), parent.difficulty) })`,
    'coin.mjs': `import { defineChain } from 'quorate'
      ${fromMistake}
      export default defineChain({ name: 'mine', apply: (_, text) => void (text.startsWith('tx ') && mistake('apply')) })`,
    'model.mjs': `${fromMistake}
      mistake('load')
      export default { initial: 0, step: (state) => (mistake('model'), state) }`,
    'history.jsonl': ['invoke', 'ok']
      .map((type) => `{"process":0,"type":"${type}","f":"read","value":0}\n`)
      .join(''),
    'system.mjs': `${fromMistake}
      mistake('load')
      export default {
        roles: { peer: { count: 1 } },
        clients: 'peer',
        client: () => ({ get: () => 1 }),${requestsAndProperties('get')}
      }`,
    'workload.mjs': `${fromMistake}\nexport default {${requestsAndProperties('echo')}\n}`,
    'node.cjs': `require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
        const { src, dest, body } = JSON.parse(line)
        console.log(JSON.stringify({ src: dest, dest: src, body: { type: body.type + '_ok', in_reply_to: body.msg_id } }))
      })`,
    // The program goes on after the job has failed, and ends by itself.
    'library.mjs': `import * as quorate from '${bundled('engines.js').href}'
      import object from './object.mjs'
      const [call, , callLimit] = process.argv.slice(2)
      try {
        const job = new Function('quorate', 'object', 'options', 'return quorate.' + call)
        const { verdict, crashed } = await job(quorate, object, { callLimit, onNotice: console.error })
        console.log(verdict, crashed?.[0]?.message)
        process.exitCode = crashed?.length ? 2 : verdict === 'violated' ? 1 : 0
      } catch (error) {
        if (!(error instanceof quorate.UsageError)) throw error
        await quorate.run({ protocol: 'raft', for: '1s' })
        console.error(error.message)
        process.exitCode = 2
      }`,
  })
}
