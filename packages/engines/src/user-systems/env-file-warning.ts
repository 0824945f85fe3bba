import { dirname, join, relative, resolve } from 'node:path'
import { Inputs } from '../user-files/compiler/inputs.ts'
import type { ScriptLaunch } from './virtual/launch/launch.ts'

/** These packages look for `.env` in the working directory, and go on without it. */
const readers = ['dotenv', '@dotenvx/dotenvx', '@nestjs/config']

/** Warns that a node will run without its project's `.env`, and so perhaps with another configuration than the user's. */
export function envFileWarning({ script, options, folder, env }: ScriptLaunch): string | undefined {
  const isNamed = (env.DOTENV_CONFIG_PATH ?? process.env.DOTENV_CONFIG_PATH) !== undefined
  if (isNamed || options.some((option) => option.startsWith('--env-file'))) return undefined
  const inputs = new Inputs()
  const file = inputs.findUp(dirname(script), '.env')
  if (file === undefined) return undefined
  const manifests = [script, file, join(folder, 'package.json'), resolve('package.json')].map(
    (path) => inputs.manifestAt(inputs.findUp(dirname(path), 'package.json')),
  )
  const names = manifests.flatMap(({ dependencies, devDependencies }) =>
    Object.keys({ ...Object(dependencies), ...Object(devDependencies) }),
  )
  if (!readers.some((name) => names.includes(name))) return undefined
  return `dotenv does not find ${relative('.', file)} by itself, since each node has a working directory of its own. If your program needs that file, put --env-file=${relative(folder, file)} before the script.`
}
