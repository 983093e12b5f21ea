// SPDX-License-Identifier: MIT

#nullable enable
namespace Troupe
{
    /// <summary>
    /// A connection to a gate, as a stream of bytes. The client calls it from within Update, Call, Send and Close,
    /// one call at a time. No method may block.
    /// </summary>
    public interface ITransport
    {
        /// <summary>Whether the connection is open, so that Send works. It stays true when the connection has ended.</summary>
        bool IsOpen { get; }

        /// <summary>Why the connection has ended or could not be opened, else null. What arrived before can still be received.</summary>
        string? Error { get; }

        /// <summary>Copies at most count bytes of what has arrived into buffer, and returns how many; 0: nothing has.</summary>
        int Receive(byte[] buffer, int offset, int count);

        /// <summary>Sends one frame behind those before. Over WebSocket it is one binary message. The buffer is the caller's again afterwards.</summary>
        void Send(byte[] buffer, int offset, int count);

        /// <summary>Ends the connection once what was sent has left. Nothing is called afterwards.</summary>
        void Close();
    }
}
