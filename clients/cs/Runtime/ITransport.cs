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

        /// <summary>
        /// Why the connection ended or could not be opened, or null. Data that arrived earlier can still be
        /// received.
        /// </summary>
        string? Error { get; }

        /// <summary>
        /// Copies at most count received bytes into buffer and returns their number, or 0 if none are available.
        /// </summary>
        int Receive(byte[] buffer, int offset, int count);

        /// <summary>Sends one frame behind those before. Over WebSocket it is one binary message. The buffer is the caller's again afterwards.</summary>
        void Send(byte[] buffer, int offset, int count);

        /// <summary>Ends the connection once what was sent has left. Nothing is called afterwards.</summary>
        void Close();
    }
}
