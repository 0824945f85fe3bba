// A sync server for one Yjs document. This is an ordinary program, which knows nothing of Quorate.
//
// It keeps the document only in memory. After a restart the editors bring it back, since each has a whole copy.
import { WebSocketServer } from 'ws'
import { Doc } from 'yjs'
import { synchronize } from './synchronize.ts'

const document = new Doc()
const server = new WebSocketServer({ host: '127.0.0.1', port: Number(process.env.PORT ?? 8000) })
server.on('connection', (socket) => {
  socket.on('error', (error) => console.log(`lost an editor: ${error.message}`))
  synchronize(document, socket)
})
