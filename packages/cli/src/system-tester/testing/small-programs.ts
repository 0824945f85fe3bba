/** A node and a server, to which a test adds its own files. */
import { type Files, folderWith } from '@quorate/operating-system/testing/folder-with'
import { quorateIn } from '../../testing/command.ts'

const echoNode = {
  'package.json': '{ "type": "module" }',
  'tsconfig.json': '{ "compilerOptions": { "target": "es2022" } }',
  'serve.ts': `import { createInterface } from 'node:readline'
    export const handlers: Record<string, (body: any) => object> = { init: () => ({}) }
    export const serve = () => createInterface({ input: process.stdin }).on('line', (line) => {
      const { src, dest, body } = JSON.parse(line)
      const reply = { ...handlers[body.type](body), type: body.type + '_ok', in_reply_to: body.msg_id }
      console.log(JSON.stringify({ src: dest, dest: src, body: reply }))
    })`,
  'echo.ts': `import { handlers } from './serve.ts'
    export interface Echo { echo: string }
    handlers.echo = ({ echo }: Echo) => ({ echo })`,
}
export const serve = "import { handlers, serve } from './serve.ts'\n"

export function testNode(files: Files, ...bin: string[]) {
  const flags = '-w echo --nodes 1 --for 1s --bin'.split(' ')
  return quorateIn(folderWith({ ...echoNode, ...files }), 'test', ...flags, ...bin)
}

export const server = `import { createServer } from 'node:http'
  createServer((_, response) => response.end(String(Reflect.get(globalThis, 'answer')))).listen(Number(process.argv[2]))`

/** The system is in a folder of its own, so that its folder is not the working directory. */
export function systemWith(
  command: readonly string[],
  files: Files,
  more = '',
  ofRole = '',
): string {
  const system = `export default {
    roles: { server: { command: ({ port }) => [...${JSON.stringify(command)}, port], ${ofRole} } },
    clients: 1,
    client: ({ server }) => ({ get: async () => (await fetch('http://127.0.0.1:' + server.port)).text() }),
    requests: () => () => ({ type: 'get' }),
    model: { step: (state) => [state, '42'] },
    ${more}
  }`
  const all = Object.entries({ 'a.system.mjs': system, 'server.ts': server, ...files })
  return folderWith(Object.fromEntries(all.map(([path, text]) => [`app/${path}`, text])))
}

export const oneRun = 'test app/a.system.mjs --runs 1 --for 2s --no-shrink'.split(' ')
export const withoutFaults = [...oneRun, '--fault', 'loss:0%@0s']

/** Only a preload that runs after the adapter sees the year of virtual time. */
export const setAnswer = 'globalThis.answer = new Date().getFullYear() - 1988'
