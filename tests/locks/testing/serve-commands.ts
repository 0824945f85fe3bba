export type Commands = Record<string, (...parameters: never[]) => unknown>

interface Request {
  readonly id: number
  readonly command: string
  readonly parameters: never[]
}

export interface Response {
  readonly id: number
  readonly result?: unknown
  readonly error?: string
}

/** Runs the commands that the test sends to this worker process. The process exits if the test's process does. */
export function serveCommands(commands: Commands): void {
  const respond = (response: Response) => process.send?.(response)
  process.on('disconnect', () => process.exit())
  process.on('message', ({ id, command, parameters }: Request) => {
    Promise.resolve()
      .then(() => commands[command]?.(...parameters))
      .then(
        (result) => respond({ id, result }),
        (error) => respond({ id, error: String(error) }),
      )
  })
  respond({ id: 0 })
}
