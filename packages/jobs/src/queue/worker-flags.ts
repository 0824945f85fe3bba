import { shellWord } from '@quorate/primitives/shell-word'
import type { Build } from '@quorate/user-code/program'
import { passwordVariable, type RedisAddress } from '../input/redis-address.ts'

/** The flags with which a worker loads the protocols of a build. */
export function protocolFlags({ files }: Build): string {
  return files.map((file) => `--protocol ${shellWord(file)}`).join(' ')
}

/** Says how to start a worker for a build. The command comes last, so that it is easy to copy. */
export function workerHint({ publicUrl, hasPassword }: RedisAddress, build: Build): string {
  const password = hasPassword ? ` with the password in ${passwordVariable}` : ''
  const command = `quorate worker --redis ${shellWord(publicUrl)} ${protocolFlags(build)}`
  return `Waiting for workers: on any machine${password}, ${command.trimEnd()}`
}
