/* The messages of machine_protocol. Each has this header, in little-endian order, and a payload:
 *
 *     0  checksum of the header    8  is IPv4     10  hops
 *     4  source port               9  is a probe  11  traffic class
 *     6  destination port
 *     TCP: 12 window, 16 sequence, 24 acknowledged, 32 stamp, 40 echoed, 48 its size
 *     UDP: 12 destination address */
#ifndef NODES_SUPERVISOR_PACKETS_H
#define NODES_SUPERVISOR_PACKETS_H

#define TCP_HEADER_BYTES 52 /* Both are as long as the real ones over IPv4. */
#define UDP_HEADER_BYTES 28
#define PACKET_PORTS_AT 4
#define PACKET_SEQUENCE_AT 16

enum packet_kind {
    PACKET_CONNECT,
    PACKET_ACCEPT,
    PACKET_DATA,
    PACKET_WINDOW,
    PACKET_CLOSE,
    PACKET_RESET,
    PACKET_DATAGRAM,
    PACKET_UNREACHABLE,
};

#endif
