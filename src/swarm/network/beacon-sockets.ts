import { createSocket, type Socket } from 'node:dgram'
import { codeOf, messageOf } from '../../common/index.ts'
import { ownAddresses } from './interfaces.ts'

/** Maximum number of interface addresses; those of containers are left out first. */
const INTERFACES_MAX = 16
/** Site-local multicast (RFC 2365), and link-local for IPv6. */
const GROUP4 = '239.77.77.77'
const GROUP6 = 'ff02::7:7777'

export interface ReceivedPacket {
  readonly packet: Buffer
  readonly address: string
  /** Sends to the sender of this packet. */
  readonly answer: (packet: Buffer) => void
}

export interface BeaconSocketsOptions {
  readonly port: number
  /** Uses only loopback interfaces, because nothing listens elsewhere. */
  readonly loopbackOnly: boolean
  heard(heard: ReceivedPacket): void
}

export type BeaconSockets = ReturnType<typeof openBeaconSockets>

interface Sender {
  readonly at: InterfaceAddress
  readonly socket: Socket
  ready: boolean
  error: string | undefined
}

const reasonOf = (error: unknown): string => codeOf(error) || messageOf(error)

/** Opens the sockets of the beacon: a listening one per address family, a sending one per interface address. */
export function openBeaconSockets(options: BeaconSocketsOptions) {
  const senders = new Map<string, Sender>()
  const listeners = new Map<4 | 6, { socket: Socket; joined: Set<string>; ready: boolean }>()
  let deaf: string | undefined
  let closed = false

  function onMessages(socket: Socket): void {
    socket.on('message', (packet, from) => {
      if (closed) return
      options.heard({
        packet,
        address: from.address,
        // Ignores errors: the peer or the route may be gone, and its next beacon asks again.
        answer: (reply) => {
          // A packet may have source port 0, for which `send` throws.
          if (!closed && from.port > 0) socket.send(reply, from.port, from.address, () => {})
        },
      })
    })
  }

  function listen(family: 4 | 6): void {
    const socket = createSocket({ type: `udp${family}`, reuseAddr: true, ipv6Only: family === 6 })
    const listener = { socket, joined: new Set<string>(), ready: false }
    listeners.set(family, listener)
    onMessages(socket)
    socket.on('error', (error) => {
      if (family === 4) deaf = reasonOf(error)
      listeners.delete(family)
      close(socket)
    })
    socket.bind(options.port, family === 4 ? '0.0.0.0' : '::', () => {
      listener.ready = true
      joinGroups()
    })
  }

  function joinGroups(all = interfaces()): void {
    for (const [family, listener] of listeners) {
      if (!listener.ready) continue
      for (const at of all.filter((entry) => entry.family === family)) {
        if (listener.joined.has(at.key)) continue
        try {
          if (family === 4) listener.socket.addMembership(GROUP4, at.address)
          else listener.socket.addMembership(GROUP6, `::%${at.name}`)
          listener.joined.add(at.key)
        } catch {
          // Not every interface supports multicast; the broadcast may still arrive. Tried again at the next refresh.
        }
      }
    }
  }

  function openSender(at: InterfaceAddress): void {
    const socket = createSocket({ type: `udp${at.family}` })
    const sender: Sender = { at, socket, ready: false, error: undefined }
    senders.set(at.key, sender)
    onMessages(socket)
    socket.on('error', (error) => {
      sender.error = reasonOf(error)
      sender.ready = false
    })
    socket.bind(0, at.family === 4 ? at.address : `${at.address}%${at.name}`, () => {
      try {
        if (at.family === 4) {
          socket.setBroadcast(true)
          socket.setMulticastInterface(at.address)
        } else socket.setMulticastInterface(`::%${at.name}`)
        sender.ready = true
        flush(sender)
      } catch (error) {
        sender.error = reasonOf(error)
      }
    })
  }

  let last: Buffer | undefined
  function flush(sender: Sender): void {
    if (!sender.ready || last === undefined || closed) return
    let failed = 0
    for (const target of sender.at.targets) {
      sender.socket.send(last, options.port, target, (error) => {
        if (error === null) sender.error = undefined
        else if (++failed === sender.at.targets.length) sender.error = reasonOf(error)
      })
    }
  }

  function interfaces(): InterfaceAddress[] {
    return listInterfaces().filter((entry) => entry.internal || !options.loopbackOnly)
  }

  function close(socket: Socket): void {
    try {
      socket.close()
    } catch {
      // It was closed already.
    }
  }

  return {
    /** Opens sockets for new interfaces, and closes those of removed ones. */
    refresh() {
      if (closed) return
      const now = interfaces()
      for (const [key, sender] of senders) {
        if (now.some((entry) => entry.key === key) && (sender.ready || sender.error === undefined)) continue
        senders.delete(key)
        close(sender.socket)
      }
      for (const at of now) if (!senders.has(at.key)) openSender(at)
      // A socket keeps the memberships of removed interfaces, and Linux allows it only 20.
      for (const [family, { joined, socket }] of listeners) {
        if ([...joined].every((key) => senders.has(key))) continue
        listeners.delete(family)
        close(socket)
      }
      for (const family of [4, 6] as const) {
        if (!listeners.has(family) && now.some((entry) => entry.family === family)) listen(family)
      }
      joinGroups(now)
    },
    send(packet: Buffer) {
      last = packet
      for (const sender of senders.values()) flush(sender)
    },
    /** Returns the interfaces by name with the last error; undefined when sending works. */
    states(): ReadonlyMap<string, string | undefined> {
      const states = new Map<string, string | undefined>()
      for (const { at, error } of senders.values()) {
        // One working address family is enough for an interface.
        if (!states.has(at.name) || error === undefined) states.set(at.name, error)
      }
      return states
    },
    /** Returns why the beacon port cannot be listened on, if that is so. */
    deaf: () => (listeners.get(4)?.ready === true ? undefined : deaf),
    close() {
      closed = true
      for (const { socket } of [...senders.values(), ...listeners.values()]) close(socket)
      senders.clear()
      listeners.clear()
    },
  }
}

interface InterfaceAddress {
  /** Interface, family and address. */
  readonly key: string
  readonly name: string
  readonly family: 4 | 6
  readonly address: string
  readonly internal: boolean
  /** The multicast group, and the broadcast address of the subnet if there is one. */
  readonly targets: readonly string[]
}

function listInterfaces(): InterfaceAddress[] {
  const interfaces: InterfaceAddress[] = []
  for (const { name, family, address, netmask, internal } of ownAddresses()) {
    const entry = { key: `${name} ${address}`, name, address, internal }
    if (family === 'IPv4') {
      const broadcast = broadcastOf(address, netmask)
      interfaces.push({ ...entry, family: 4, targets: broadcast === undefined ? [GROUP4] : [GROUP4, broadcast] })
    } else if (address.startsWith('fe80:')) {
      interfaces.push({ ...entry, family: 6, targets: [`${GROUP6}%${name}`] })
    }
  }
  return interfaces.slice(0, INTERFACES_MAX)
}

/** Undefined for a point-to-point address. */
export function broadcastOf(address: string, netmask: string): string | undefined {
  const [ip, mask] = [address.split('.').map(Number), netmask.split('.').map(Number)]
  if (ip.length !== 4 || mask.length !== 4 || (mask[3] ?? 255) >= 254) return undefined
  return ip.map((byte, at) => (byte | (~(mask[at] ?? 255) & 255)) & 255).join('.')
}
