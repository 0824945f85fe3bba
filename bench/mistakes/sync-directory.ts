import { open } from 'node:fs/promises'

/** Makes the creations and renames in the working directory durable. */
export async function syncDirectory(): Promise<void> {
  const directory = await open('.', 'r')
  await directory.sync()
  await directory.close()
}
