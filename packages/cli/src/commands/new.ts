import { readFileSync, writeFileSync } from 'node:fs'
import type { Command } from 'commander'
import { exitCodes, UsageError } from '../exit-codes.ts'

export function addNew(program: Command): void {
  program
    .command('new')
    .argument('<name>', 'name of the protocol, such as my-protocol')
    .addHelpText(
      'after',
      `
The file contains a complete protocol: the nodes agree on one value, as long as
node 0 does not crash. Change it, and let Quorate try to break it.

Example:
  quorate new my-protocol
  quorate check ./my-protocol.ts`,
    )
    .action((name: string) => {
      const path = writeProtocol(name)
      process.stdout.write(`Created ${path}. To model-check it:

  npx quorate check ./${path}

To simulate it many times with crashes, message loss and partitions:

  npx quorate sweep ./${path} --chaos
`)
      process.exitCode = exitCodes.held
    })
}

function writeProtocol(name: string): string {
  if (!/^[a-z][a-z0-9]*(-[a-z0-9]+)*$/.test(name)) {
    const rule = 'only lowercase letters, digits and hyphens, such as my-protocol'
    throw new UsageError(`the name is '${name}': it must have ${rule}`)
  }
  const path = `${name}.ts`
  try {
    writeFileSync(path, protocolText(name), { flag: 'wx' })
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
    throw new UsageError(`there is a file ${path} already: choose another name`)
  }
  return path
}

/** The example, under another name. */
function protocolText(name: string): string {
  const example = readFileSync(new URL('./first-come.ts', import.meta.url), 'utf8')
  const className = name.replace(/(?:^|-)(\w)/g, (_, letter: string) => letter.toUpperCase())
  return example.replaceAll('FirstCome', className).replaceAll('first-come', name)
}
