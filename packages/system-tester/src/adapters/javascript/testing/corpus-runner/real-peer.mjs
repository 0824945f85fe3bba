// The second process on real Node.js.

import { listen } from '../recording.mjs'
import { peerServices } from './peer-services.mjs'

process.on('disconnect', () => process.exit())
process.send(await listen(peerServices[process.argv[2]]()))
