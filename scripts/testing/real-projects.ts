/** Tests servers from their source, in projects that other people's tools have created and installed. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect } from 'vitest'
import type { Project } from './project.ts'

const system = (script: string) => `import { defineSystem } from 'quorate/system'

export default defineSystem({
  roles: { server: { command: () => ['${script}'], env: ({ port }) => ({ PORT: port }) } },
  clients: 1,
  client: ({ server }) => ({ get: async () => (await fetch(\`http://127.0.0.1:\${server.port}\`)).text() }),
  requests: () => () => ({ type: 'get' }),
  model: { step: (state) => [state, 'Hello World!'] },
})
`

async function succeed(project: Project, command: string, subfolder?: string): Promise<string> {
  const [program = '', ...words] = command.split(' ')
  const { exitCode, stdout, stderr } = await project.run(program, words, subfolder)
  expect(exitCode, `${command}\n${stdout}${stderr}`).toBe(0)
  return stdout
}

function write({ folder }: Project, files: { readonly [path: string]: string }): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    writeFileSync(join(folder, path), text)
  }
}

const testWithRestart = 'quorate test app.system.ts --runs 1 --for 2s --fault kill:0@0.5s+0.2s'

/** @param cli the major version of NestJS's command */
export async function testNestStarter(
  project: Project,
  cli: string,
  flags: readonly string[],
): Promise<void> {
  const create = `npx --yes @nestjs/cli@${cli} new app --package-manager npm --skip-git`
  await succeed(project, [create, ...flags].join(' '))
  write(project, { 'app/app.system.ts': system('./src/main.ts') })
  expect(await succeed(project, testWithRestart, 'app')).toMatch(/held: app\.system\.ts/)
}

/** The server imports one package by an alias, and another by its name. Neither has been built. */
export async function testPnpmWorkspace(project: Project, packed: string): Promise<void> {
  const manifest = (name: string, more: object) =>
    JSON.stringify({ name, version: '1.0.0', ...more })
  const paths = { '@text/*': ['./packages/text/src/*'], '~/*': ['./apps/server/src/*'] }
  const files = {
    'package.json': manifest('root', { devDependencies: { quorate: `file:${packed}` } }),
    'pnpm-workspace.yaml': 'packages: [apps/*, packages/*]',
    'tsconfig.base.json': JSON.stringify({ compilerOptions: { module: 'preserve', paths } }),
    'packages/text/package.json': manifest('text', {}),
    'packages/text/src/words.ts': "export const enum Word { Hello = 'Hello', World = 'World' }",
    'packages/http/package.json': manifest('@acme/http', {
      type: 'module',
      exports: './src/index.ts',
    }),
    'packages/http/src/index.ts': "export { createServer, RequestListener } from './node'",
    'packages/http/src/node.ts': "export { createServer, type RequestListener } from 'node:http'",
    'apps/server/package.json': manifest('server', {
      type: 'module',
      dependencies: { '@acme/http': 'workspace:*' },
    }),
    'apps/server/tsconfig.json': '{ "extends": "../../tsconfig.base.json" }',
    'apps/server/src/greeting.ts':
      "import { Word } from '@text/words'\nexport default Word.Hello + ' ' + Word.World + '!'",
    'apps/server/src/main.ts': `import { createServer } from '@acme/http'
      import greeting from '~/greeting'
      createServer((_, response) => response.end(greeting)).listen(Number(process.env.PORT))`,
    'apps/server/app.system.ts': system('./src/main.ts'),
  }
  write(
    project,
    Object.fromEntries(Object.entries(files).map(([path, text]) => [`mono/${path}`, text])),
  )
  expect(await succeed(project, 'npx --yes pnpm@10 install', 'mono')).not.toMatch(
    /warn|build script/i,
  )
  const command = `../../node_modules/.bin/${testWithRestart}`
  expect(await succeed(project, command, 'mono/apps/server')).toMatch(/held: app\.system\.ts/)
}

/** Yarn's Plug'n'Play installs no `node_modules`. The server's `tsconfig.json` extends a package, which has its aliases. */
export async function testYarnProject(project: Project, packed: string): Promise<void> {
  const devDependencies = { quorate: `file:${packed}`, '@acme/tsconfig': 'file:./tsconfig' }
  const compilerOptions = { module: 'commonjs', paths: { '~/*': [`\${configDir}/src/*`] } }
  const settings = {
    globalFolder: './.yarn/global',
    enableImmutableInstalls: false,
    enableTelemetry: false,
  }
  write(project, {
    'app/package.json': JSON.stringify({ name: 'app', devDependencies }),
    'app/.yarnrc.yml': JSON.stringify(settings),
    'app/yarn.lock': '',
    'app/tsconfig/package.json': '{ "name": "@acme/tsconfig", "version": "1.0.0" }',
    'app/tsconfig/node.json': JSON.stringify({ compilerOptions }),
    'app/tsconfig.json': '{ "extends": "@acme/tsconfig/node.json" }',
    'app/src/greeting.ts': "export default 'Hello World!'",
    'app/src/main.ts': `import { createServer } from 'node:http'
      import greeting from '~/greeting'
      createServer((_, response) => response.end(greeting)).listen(Number(process.env.PORT))`,
    'app/app.system.ts': system('./src/main.ts'),
  })
  const yarn = 'npx --yes --package @yarnpkg/cli-dist@4 yarn'
  await succeed(project, `${yarn} install`, 'app')
  const withPowerLoss = `${yarn} ${testWithRestart} --fault power-loss:0@1s+0.2s`
  expect(await succeed(project, withPowerLoss, 'app')).toMatch(/held: app\.system\.ts/)
}
