import { protocolFile } from '@quorate/core/user-protocols'
import { addProtocol } from './add-protocol.ts'
import { FilmService } from './film-service.ts'
import { leftOutText } from './left-out.ts'
import type { FilmRequest } from './messages.ts'

/** The worker that every visitor loads. It films runs and has nothing else, to stay small. */
const service = new FilmService((name) => {
  const hasPlantedBug = name.includes('+')
  if (hasPlantedBug || protocolFile(name) !== undefined) throw new Error(leftOutText)
  return addProtocol(name)
})
self.addEventListener('message', ({ data }: MessageEvent<FilmRequest>) => void service.take(data))
